# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "gateway", "Gateway", "Requests by route, service and endpoint."

PANELS = [
    row("Routes"),
    graph("Requests", "reqps", "Requests that are over.",
          ("sum by (route) (rate(meridian_edge_requests_total{@}[$__rate_interval]))", "{{route}}"), stack=True),
    graph("Failures", "percentunit", "Share of requests with a status from 500 on, or without an answer.",
          ('sum by (route) (rate(meridian_edge_requests_total{answer=~"5xx|none", @}[$__rate_interval])) / sum by (route) (rate(meridian_edge_requests_total{@}[$__rate_interval]))', "{{route}}"), top=1),
    graph("Time", "s", "From a request's head to the end of its answer.",
          *share_below("meridian_edge_request_seconds_bucket{@}", by="route")),
    graph("Bytes", "Bps", "Of bodies: in is what clients send.",
          ("sum by (direction) (rate(meridian_edge_bytes_total{@}[$__rate_interval]))", "{{direction}}")),
    row("Services"),
    graph("Healthy endpoints", "none", "Endpoints that get requests, and how many there are.",
          ("meridian_edge_service_endpoints_healthy{@}", "{{service}} at {{instance}}"),
          ("max by (service) (meridian_edge_service_endpoints{@})", "{{service}} all")),
    graph("Requests under way", "none", "Requests that a service has not answered yet.",
          ("sum by (service) (meridian_edge_service_active{@})", "{{service}}")),
    graph("Requests by endpoint", "reqps", "By the last endpoint that was tried.",
          ("sum by (service, endpoint) (rate(meridian_edge_endpoint_requests_total{@}[$__rate_interval]))", "{{service}} {{endpoint}}")),
    graph("Time by endpoint", "s", "99 % took less.",
          ("histogram_quantile(0.99, sum by (service, endpoint, le) (rate(meridian_edge_endpoint_seconds_bucket{@}[$__rate_interval])))", "{{service}} {{endpoint}}")),
]

OVERVIEW = [
    graph("Gateway", "reqps", "Requests by the class of their answer.",
          ("sum by (answer) (rate(meridian_edge_requests_total{@}[$__rate_interval]))", "{{answer}}"), width=8, stack=True),
]
