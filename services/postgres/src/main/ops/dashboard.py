# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "postgres", "PostgreSQL", "The states of databases, their replication and their backups."

PANELS = [
    row("PostgreSQL"),
    graph("Databases", "none", "By state.", ("max by (state) (meridian_postgres_databases{@})", "{{state}}")),
    graph("Primaries", "none", "A change is a failover or a switchover.", ("meridian_postgres_primaries{@}", "{{instance}}")),
    graph("Connections", "none", "On both ports.", ("meridian_postgres_connections{@}", "{{instance}}")),
    graph("Replay lag", "s", "Of each node's slowest standby.", ("meridian_postgres_lag_seconds{@}", "{{instance}}")),
]

OVERVIEW = [graph("PostgreSQL", "none", "Client connections.", ("sum(meridian_postgres_connections{@})", "connections"), width=8)]
