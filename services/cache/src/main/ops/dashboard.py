# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "cache", "Cache", "Commands, hit rate, memory and replicas."

PANELS = [
    row("Use"),
    graph("Commands", "ops", "Commands executed by the primaries.",
          ("rate(meridian_cache_commands_total{@}[$__rate_interval])", "{{instance}}")),
    graph("Hit rate", "percentunit", "Hits as a share of all lookups.",
          ("sum(rate(meridian_cache_hits_total{@}[$__rate_interval])) / (sum(rate(meridian_cache_hits_total{@}[$__rate_interval])) + sum(rate(meridian_cache_misses_total{@}[$__rate_interval])))", "hits"), top=1),
    graph("Clients", "none", "Connected clients.", ("meridian_cache_clients{@}", "{{instance}}")),
    graph("Denied commands", "ops", "Commands denied by access control.",
          ("rate(meridian_cache_refused_total{@}[$__rate_interval])", "{{instance}}")),
    row("Contents"),
    graph("Memory", "bytes", "Memory used by keys and values, and its limit.",
          ("meridian_cache_bytes{@}", "{{instance}}"), ("max(meridian_cache_limit_bytes{@})", "limit")),
    graph("Keys", "none", "Keys on each node, as primary or replica.", ("meridian_cache_keys{@}", "{{instance}}")),
    graph("Evictions and expirations", "ops", "Keys evicted at the memory limit, and keys whose TTL expired.",
          ("sum(rate(meridian_cache_evicted_total{@}[$__rate_interval]))", "evicted"),
          ("sum(rate(meridian_cache_expired_total{@}[$__rate_interval]))", "expired")),
    graph("Replicas", "none", "Replicas in sync. At 0 a failure of the primary loses the data.", ("meridian_cache_copies{@}", "{{instance}}")),
]

OVERVIEW = [
    graph("Cache", "ops", "Commands per second.",
          ("sum by (instance) (rate(meridian_cache_commands_total{@}[$__rate_interval]))", "{{instance}}"), width=8, stack=True),
]
