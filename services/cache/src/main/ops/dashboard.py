# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "cache", "Cache", "What Redis' clients find, and what it takes."

PANELS = [
    row("Use"),
    graph("Commands", "ops", "Commands of Redis' clients. The cache's owner runs them all.",
          ("rate(meridian_cache_commands_total{@}[$__rate_interval])", "{{instance}}")),
    graph("Hits", "percentunit", "Share of the keys that were asked for and there.",
          ("sum(rate(meridian_cache_hits_total{@}[$__rate_interval])) / (sum(rate(meridian_cache_hits_total{@}[$__rate_interval])) + sum(rate(meridian_cache_misses_total{@}[$__rate_interval])))", "hits"), top=1),
    graph("Clients", "none", "Clients whose sessions are on the node.", ("meridian_cache_clients{@}", "{{instance}}")),
    graph("Refused", "ops", "Commands that their users were not allowed.",
          ("rate(meridian_cache_refused_total{@}[$__rate_interval])", "{{instance}}")),
    row("Contents"),
    graph("Memory", "bytes", "What keys and values take, and what they may take.",
          ("meridian_cache_bytes{@}", "{{instance}}"), ("max(meridian_cache_limit_bytes{@})", "limit")),
    graph("Keys", "none", "Keys that each node holds. Those with a copy have as many as the owner.", ("meridian_cache_keys{@}", "{{instance}}")),
    graph("Keys that went", "ops", "Evicted: for want of memory. Expired: their time was over.",
          ("sum(rate(meridian_cache_evicted_total{@}[$__rate_interval]))", "evicted"),
          ("sum(rate(meridian_cache_expired_total{@}[$__rate_interval]))", "expired")),
    graph("Copies", "none", "Other nodes that have all of it. At 0 it is lost with its owner.", ("meridian_cache_copies{@}", "{{instance}}")),
]

OVERVIEW = [
    graph("Cache", "ops", "Commands of Redis' clients.",
          ("sum by (instance) (rate(meridian_cache_commands_total{@}[$__rate_interval]))", "{{instance}}"), width=8, stack=True),
]
