# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "zookeeper", "ZooKeeper", "The requests, connections and memory of ZooKeeper's servers."

PANELS = [
    row("ZooKeeper"),
    graph("Requests", "ops", "Including pings.", ("rate(meridian_zookeeper_requests_total{@}[$__rate_interval])", "{{instance}}")),
    graph("Connections", "none", "Of clients.", ("meridian_zookeeper_connections{@}", "{{instance}}")),
    graph("Znodes", "none", "Each server has all of them.", ("meridian_zookeeper_znodes{@}", "{{instance}}")),
    graph("Memory", "percentunit", "At 100 % writes are refused.", ("meridian_zookeeper_memory_ratio{@}", "{{instance}}")),
]

OVERVIEW = [graph("ZooKeeper", "none", "Client connections.", ("sum(meridian_zookeeper_connections{@})", "connections"), width=8)]
