# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "gateway", "Edge", "Requests by route, service and endpoint."

PANELS = [
    row("Routes"),
    graph("Requests", "reqps", "Completed requests.",
          ("sum by (route) (rate(meridian_edge_requests_total{@}[$__rate_interval]))", "{{route}}"), stack=True),
    graph("Error rate", "percentunit", "Share of requests with a 5xx status or no response.",
          ('sum by (route) (rate(meridian_edge_requests_total{answer=~"5xx|none", @}[$__rate_interval])) / sum by (route) (rate(meridian_edge_requests_total{@}[$__rate_interval]))', "{{route}}"), top=1),
    graph("Latency", "s", "From the request headers to the end of the response.",
          *share_below("meridian_edge_request_seconds_bucket{@}", by="route")),
    graph("Bytes", "Bps", "Body bytes; in is from clients.",
          ("sum by (direction) (rate(meridian_edge_bytes_total{@}[$__rate_interval]))", "{{direction}}")),
    row("Cache"),
    graph("Cache results", "reqps", "Requests of routes with a cache.",
          ("sum by (result) (rate(meridian_edge_cache_requests_total{@}[$__rate_interval]))", "{{result}}"), stack=True),
    graph("Hit rate", "percentunit", "Share of lookups whose body the origin did not have to send.",
          ('sum by (route) (rate(meridian_edge_cache_requests_total{result!~"miss|bypass", @}[$__rate_interval])) / sum by (route) (rate(meridian_edge_cache_requests_total{result!="bypass", @}[$__rate_interval]))', "{{route}}"), top=1),
    graph("Bytes saved", "Bps", "Bytes that origins did not have to send.",
          ("sum by (route) (rate(meridian_edge_cache_saved_bytes_total{@}[$__rate_interval]))", "{{route}}")),
    graph("Cache size", "bytes", "Stored responses, and buffers for those in transit.",
          ("meridian_edge_cache_bytes{@}", "{{tier}} at {{instance}}")),
    row("Services"),
    graph("Healthy endpoints", "none", "Healthy and total endpoints.",
          ("meridian_edge_service_endpoints_healthy{@}", "{{service}} at {{instance}}"),
          ("max by (service) (meridian_edge_service_endpoints{@})", "{{service}} all")),
    graph("Active requests", "none", "Requests in flight to a service.",
          ("sum by (service) (meridian_edge_service_active{@})", "{{service}}")),
    graph("Requests by endpoint", "reqps", "By the last endpoint that was tried.",
          ("sum by (service, endpoint) (rate(meridian_edge_endpoint_requests_total{@}[$__rate_interval]))", "{{service}} {{endpoint}}")),
    graph("Latency by endpoint", "s", "99th percentile.",
          ("histogram_quantile(0.99, sum by (service, endpoint, le) (rate(meridian_edge_endpoint_seconds_bucket{@}[$__rate_interval])))", "{{service}} {{endpoint}}")),
]

OVERVIEW = [
    graph("Edge", "reqps", "Requests by status class.",
          ("sum by (answer) (rate(meridian_edge_requests_total{@}[$__rate_interval]))", "{{answer}}"), width=8, stack=True),
]
