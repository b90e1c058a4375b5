# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "files", "Files", "S3 requests, stored chunks and repair."

REQUESTS = ("rate(meridian_files_requests_total{@}[$__rate_interval])", "{{instance}}")

PANELS = [
    row("Requests"),
    graph("Requests", "reqps", "Requests of S3 clients.", REQUESTS, stack=True),
    graph("Errors", "reqps", "Responses with status 500 or 503.",
          ("rate(meridian_files_failures_total{@}[$__rate_interval])", "{{instance}}")),
    row("Chunks"),
    graph("Stored", "bytes", "The chunks on each node, at its last repair pass.", ("meridian_files_bytes{@}", "{{instance}}")),
    graph("Missing chunks", "none", "Chunks that a node should have and could not get from another.",
          ("meridian_files_chunks_missing{@}", "{{instance}}")),
]

OVERVIEW = [graph("Files", "reqps", "Requests of S3 clients.", REQUESTS, width=8, stack=True)]
