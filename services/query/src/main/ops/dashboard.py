# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "query", "Queries", "Queries, their workers and their cache."

PANELS = [
    row("Queries"),
    graph("Completed", "ops", "Failures include syntax errors and cancellations.",
          ("sum(rate(meridian_query_succeeded_total{@}[$__rate_interval]))", "succeeded"),
          ("sum(rate(meridian_query_failed_total{@}[$__rate_interval]))", "failed")),
    graph("Open", "none", "Each running query has a worker.",
          ("sum(meridian_query_running{@})", "running"), ("sum(meridian_query_queued{@})", "queued")),
    graph("Worker failures", "none", "Crashes and exceeded memory, per hour.",
          ("increase(meridian_query_worker_failures_total{@}[1h])", "{{instance}}")),
    graph("Cache", "bytes", "Local copies of objects.", ("meridian_query_cache_bytes{@}", "{{instance}}")),
]

OVERVIEW = []
