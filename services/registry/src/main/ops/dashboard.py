# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "registry", "Registry", "Lookups, instances and health checks."

REQUESTS = ("sum by (protocol) (rate(meridian_registry_requests_total{@}[$__rate_interval]))", "{{protocol}}")

PANELS = [
    row("Requests"),
    graph("Requests", "reqps", "HTTP requests and DNS queries.", REQUESTS, stack=True),
    graph("Blocking queries", "none", "Queries that wait for a change.", ("meridian_registry_blocking_queries{@}", "{{instance}}")),
    graph("Rate-limited DNS responses", "reqps", "Dropped or truncated responses to clients outside registry.dns.clients.",
          ("rate(meridian_registry_dns_limited_total{@}[$__rate_interval])", "{{instance}}")),
    graph("Staleness", "s", "How long a node has served lookups without a leader.",
          ("meridian_registry_staleness_seconds{@}", "{{instance}}")),
    row("Catalog"),
    graph("Instances", "none", "Service instances of all regions.", ("max(meridian_registry_instances{@})", "instances")),
    graph("Checks", "none", "Health checks by status.", ("max by (status) (meridian_registry_checks{@})", "{{status}}"), stack=True),
    graph("Probes", "ops", "Executed and skipped probes.",
          ("sum by (result) (rate(meridian_registry_probes_total{@}[$__rate_interval]))", "{{result}}")),
    graph("Memory", "percentunit", "The used share of registry.memory.", ("meridian_registry_memory_used_ratio{@}", "{{instance}}")),
]

OVERVIEW = [graph("Registry", "reqps", "HTTP requests and DNS queries.", REQUESTS, width=8, stack=True)]
