# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "messaging", "Messaging", "NATS clients, message rates and losses."

RATE = "sum(rate(meridian_messaging_%s_total{@}[$__rate_interval]))"

PANELS = [
    row("Messaging"),
    graph("Messages", "ops", "From publishers, to subscribers, and to other regions.",
          (RATE % "received", "received"), (RATE % "delivered", "delivered"), (RATE % "cross_region", "to other regions")),
    graph("Losses", "ops", "Messages that may be lost, and disconnected clients.",
          (RATE % "dropped", "dropped"), (RATE % "slow_consumers", "slow consumers"), (RATE % "rejected_datagrams", "rejected datagrams")),
    graph("Connections", "none", "Over TCP and WebSocket.", ("meridian_messaging_connections{@}", "{{instance}}")),
    graph("Subscriptions", "none", "Of each node's clients.", ("meridian_messaging_subscriptions{@}", "{{instance}}")),
]

OVERVIEW = [graph("Messaging", "ops", "Messages from NATS clients.", (RATE % "received", "messages"), width=8)]
