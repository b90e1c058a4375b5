# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "flow", "Pipelines", "Rates, lag, checkpoints and rejected records."

PART = "{{pipeline}} {{part}}"

PANELS = [
    row("Progress"),
    graph("Records", "ops", "Of each source and sink.", ("meridian_flow_rate{@}", PART)),
    graph("Lag", "none", "Records that wait for a source or a sink.", ("meridian_flow_lag{@}", PART)),
    graph("Watermark delay", "s", "How far event time is behind the clock.", ("time() - meridian_flow_watermark_seconds{@}", PART)),
    graph("Back-pressure", "percentunit", "How long a source waits for later operators.", ("meridian_flow_back_pressure_ratio{@}", PART)),
    row("Problems"),
    graph("Failing pipelines", "none", "Degraded, restarting, failed or without a node.", ("sum(meridian_flow_failing{@})", "failing")),
    graph("Checkpoint age", "s", "Results become visible at a checkpoint.", ("meridian_flow_checkpoint_age_seconds{@}", "{{pipeline}}")),
    graph("Rejected records", "none", "Since the pipeline began.", ("meridian_flow_rejected_records{@}", PART)),
    graph("Throttled webhooks", "reqps", "Requests that got status 429.",
          ("rate(meridian_flow_webhook_throttled_total{@}[$__rate_interval])", "{{instance}}")),
]

OVERVIEW = [graph("Pipelines", "ops", "Records that pipelines read.", ("sum(meridian_flow_input_rate{@})", "records"), width=8)]
