# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "telemetry", "Telemetry", "How the nodes take the traces, logs and metrics of applications."

PANELS = [
    row("Telemetry"),
    graph("Received", "Bps", "As it was sent.", ("sum(rate(meridian_telemetry_received_bytes_total{@}[$__rate_interval]))", "received")),
    graph("Spool", "bytes", "What waits to be stored or forwarded.", ("sum(meridian_telemetry_spool_bytes{@})", "waiting")),
    graph("Not taken", "ops", "Senders repeat refused requests. Dropped items are lost.",
          ("sum(rate(meridian_telemetry_refused_total{@}[$__rate_interval]))", "refused"),
          ("sum(rate(meridian_telemetry_dropped_total{@}[$__rate_interval]))", "dropped"),
          ("sum(rate(meridian_telemetry_not_forwarded_total{@}[$__rate_interval]))", "not forwarded")),
]

OVERVIEW = []
