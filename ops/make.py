#!/usr/bin/env python3
"""Writes Prometheus' rules, Grafana's dashboards and the reference of the alerts: ops/make.py [PROJECT-FOLDER]

The node's rules are in node.rules.yaml and its dashboards below. Each component has its own in src/main/ops.
In a query, @ stands for the selected cluster and nodes.
"""
import json
import pathlib
import re
import runpy
import sys

CHOSEN = 'cluster=~"$cluster", instance=~"$node"'
SOURCE = {"type": "prometheus", "uid": "${datasource}"}
WIDTH = 24

GOOD, LOOK, BAD = "green", "orange", "red"


def target(number, query, legend):
    return {
        "refId": chr(ord("A") + number),
        "datasource": SOURCE,
        "expr": query.replace("@", CHOSEN),
        "legendFormat": legend,
    }


def graph(title, unit, description, *queries, width=12, stack=False, top=None):
    """A time series panel. Each query comes with its legend."""
    lines = {"fillOpacity": 30 if stack else 8, "showPoints": "never", "spanNulls": False}
    if stack:
        lines["stacking"] = {"mode": "normal"}
    defaults = {"unit": unit, "min": 0, "custom": lines}
    if top is not None:
        defaults["max"] = top
    return {
        "type": "timeseries",
        "title": title,
        "description": description,
        "width": width,
        "height": 8,
        "fieldConfig": {"defaults": defaults, "overrides": []},
        "options": {
            "legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
            "tooltip": {"mode": "multi", "sort": "desc"},
        },
        "targets": [target(i, query, legend) for i, (query, legend) in enumerate(queries)],
    }


def figure(title, unit, description, query, *steps, legend="", width=4, name=False):
    """A stat panel. Each step is a threshold and its colour."""
    colours = [{"value": value, "color": colour} for value, colour in steps or [(None, "blue")]]
    return {
        "type": "stat",
        "title": title,
        "description": description,
        "width": width,
        "height": 4,
        "fieldConfig": {
            "defaults": {"unit": unit, "thresholds": {"mode": "absolute", "steps": colours}},
            "overrides": [],
        },
        "options": {
            "colorMode": "background",
            "graphMode": "none",
            "textMode": "name" if name else "value",
            "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": False},
        },
        # An instant query: a range query would return every past leader.
        "targets": [{**target(0, query, legend), "instant": True, "range": False}],
    }


def row(title):
    return {"type": "row", "title": title, "collapsed": False, "panels": [], "width": WIDTH, "height": 1}


def share_below(buckets, by="instance"):
    """Queries for the median and the 99th percentile."""
    return [
        (f"histogram_quantile({part}, sum by ({by}, le) (rate({buckets}[$__rate_interval])))", "{{%s}} %s" % (by, name))
        for part, name in [(0.5, "half"), (0.99, "99 %")]
    ]


OPS = pathlib.Path(__file__).resolve().parent
COMPONENTS = [runpy.run_path(str(file), globals()) for file in sorted(OPS.parent.glob("services/*/src/main/ops/dashboard.py"))]

OVERVIEW = [
    row("Now"),
    figure("Nodes up", "none", "Nodes that Prometheus reached in its last scrape.",
           'sum(up{job="meridian", @})', (None, BAD), (1, GOOD)),
    figure("Leader", "none", "The current leader. Without one, writes and linearizable reads fail.",
           "meridian_raft_leading{@} == 1", (None, GOOD), legend="{{instance}}", name=True),
    figure("Alerts", "none", "Alerts that fire, of all clusters. docs/reference/alerts.md says what to do about each.",
           'count(ALERTS{alertstate="firing", alertname=~"Meridian.*"}) or vector(0)', (None, GOOD), (1, BAD)),
    figure("Database", "percentunit", "The fullest database, as a share of its quota. At 100 % writes are refused.",
           "max(meridian_store_size_bytes{@} / meridian_store_quota_bytes{@})", (None, GOOD), (0.7, LOOK), (0.85, BAD)),
    figure("Disk free", "percentunit", "The fullest disk with a data folder.",
           "min(meridian_disk_free_bytes{@} / meridian_disk_size_bytes{@})", (None, BAD), (0.1, LOOK), (0.2, GOOD)),
    figure("Elections today", "none", "Each one interrupts writes for a moment.",
           "max(changes(meridian_raft_term{@}[1d]))", (None, GOOD), (3, LOOK), (20, BAD)),
    row("Clients"),
    graph("Requests", "reqps", "etcd API requests by method. Streams are counted when they end.",
          ("sum by (grpc_method) (rate(grpc_server_handled_total{@}[$__rate_interval]))", "{{grpc_method}}"), stack=True),
    graph("Requests by outcome", "reqps",
          "All statuses except OK. NotFound is a normal response; Unavailable means no leader, ResourceExhausted that a limit is reached.",
          ('sum by (grpc_code) (rate(grpc_server_handled_total{grpc_code!="OK", @}[$__rate_interval])) or vector(0)', "{{grpc_code}}")),
    graph("Write latency", "s", "From submission on this node until the write is committed and applied.",
          *share_below("meridian_raft_batch_seconds_bucket{@}")),
    graph("Fsync latency", "s", "Fsync of the Raft log. A good disk has a 99th percentile below 10 ms.",
          *share_below("meridian_raft_fsync_seconds_bucket{@}")),
    row("Components"),
    graph("State", "none", "0 disabled, 1 idle, 2 ready, 3 starting, 4 syncing, 5 degraded, 6 failed; the worst of all nodes.",
          ("max by (component) (meridian_component_state{@})", "{{component}}"), width=8, top=6),
    *(panel for component in COMPONENTS for panel in component.get("OVERVIEW", [])),
    row("Machines"),
    graph("CPU", "percentunit", "CPU utilisation of each machine, including other processes.",
          ("system_cpu_usage{@}", "{{instance}}"), width=8, top=1),
    graph("Memory", "bytes", "Resident memory of the processes.",
          ("process_resident_memory_bytes{@}", "{{instance}}"), width=8),
    graph("Disk free", "bytes", "On the disks with the data folders.",
          ("meridian_disk_free_bytes{@}", "{{instance}}"), width=8),
]

STORE = [
    row("Consensus"),
    graph("Leader", "none", "1 for the leader. If there are two, one is partitioned and has not stepped down yet.",
          ("meridian_raft_leading{@}", "{{instance}}"), width=8, top=1),
    graph("Term", "none", "Each step is an election.", ("max(meridian_raft_term{@})", "term"), width=8),
    graph("Apply lag", "none", "Log entries that a node has not applied yet.",
          ("scalar(max(meridian_raft_committed_index{@})) - meridian_raft_applied_index{@}", "{{instance}}"), width=8),
    graph("Round trips", "s", "The latest round-trip time between nodes.",
          ("meridian_link_round_trip_seconds{@}", "{{instance}} to {{peer}}"), width=8),
    graph("Peer traffic", "Bps", "Bytes sent to other nodes.",
          ("sum by (instance) (rate(meridian_link_sent_bytes_total{@}[$__rate_interval]))", "{{instance}}"), width=8),
    graph("Reconnects", "none", "Connections between nodes that were re-established within five minutes.",
          ("sum by (instance, peer) (increase(meridian_link_reconnects_total{@}[5m]))", "{{instance}} to {{peer}}"), width=8),
    row("Write path"),
    graph("1. Total latency", "s", "From submission to outcome. The next panels show its parts.",
          *share_below("meridian_raft_batch_seconds_bucket{@}")),
    graph("2. Fsync", "s", "An fsync of the log; the leader needs that of a majority.",
          *share_below("meridian_raft_fsync_seconds_bucket{@}")),
    graph("3. Apply", "s", "The time to apply one log entry, which holds a batch of writes.",
          *share_below("meridian_store_apply_seconds_bucket{@}")),
    graph("Store flush", "s", "Runs in the background; the log can be truncated afterwards.",
          ("sum by (instance) (rate(meridian_store_persist_seconds_sum{@}[5m])) / sum by (instance) (rate(meridian_store_persist_seconds_count{@}[5m]))", "{{instance}}")),
    graph("Pending writes", "none", "All pending writes, and those not yet sent to the leader.",
          ("meridian_store_writes_pending{@}", "{{instance}}"),
          ("meridian_raft_commands_waiting{@}", "{{instance}} not sent yet")),
    graph("Failed writes", "ops", "Writes that timed out without a leader or were rejected by a full queue.",
          ("rate(meridian_store_writes_failed_total{@}[$__rate_interval])", "{{instance}}")),
    row("etcd API requests"),
    graph("Latency by method", "s", "99th percentile, excluding streams.",
          ("histogram_quantile(0.99, sum by (method, le) (rate(meridian_client_requests_seconds_bucket{@}[$__rate_interval])))", "{{method}}")),
    graph("By status", "reqps", "Completed requests by gRPC status.",
          ("sum by (grpc_code) (rate(grpc_server_handled_total{@}[$__rate_interval]))", "{{grpc_code}}"), stack=True),
    row("Contents"),
    graph("Database", "bytes", "Size of the files. `./meridian defrag` reclaims unused space; at the quota writes are rejected.",
          ("meridian_store_size_bytes{@}", "{{instance}}"),
          ("meridian_store_size_in_use_bytes{@}", "{{instance}} in use"),
          ("max(meridian_store_quota_bytes{@})", "quota")),
    graph("Watches and leases", "none", "The leader counts the leases, each node the watches of its own clients.",
          ("sum(meridian_store_watchers{@})", "watches"), ("sum(meridian_store_leases{@})", "leases"), width=6),
    graph("Slow watchers", "none", "How often a watcher fell behind within five minutes.",
          ("increase(meridian_store_watchers_fell_behind_total{@}[5m])", "{{instance}}"), width=6),
]

MACHINE = [
    row("Java"),
    graph("Heap", "bytes", "Used heap, including garbage.",
          ('sum by (instance) (jvm_memory_used_bytes{area="heap", @})', "{{instance}}"), width=8),
    graph("Heap after GC", "percentunit", "Live data. Near 100 % the heap is too small.",
          ("jvm_gc_live_data_size_bytes{@} / jvm_gc_max_data_size_bytes{@}", "{{instance}}"), width=8, top=1),
    graph("GC pause time", "percentunit", "Share of time spent in stop-the-world pauses.",
          ("sum by (instance) (rate(jvm_gc_pause_seconds_sum{@}[5m]))", "{{instance}}"), width=8),
    graph("Longest pause", "s", "The longest recent GC pause. A pause of a second can cause an election.",
          ("max by (instance) (jvm_gc_pause_seconds_max{@})", "{{instance}}"), width=8),
    graph("Off-heap memory", "bytes", "Network buffers and other direct memory, and the store's block cache and write buffers.",
          ("sum by (instance) (jvm_buffer_memory_used_bytes{@})", "{{instance}} direct"),
          ("meridian_store_block_cache_used_bytes{@}", "{{instance}} block cache"),
          ("meridian_store_write_buffers_used_bytes{@}", "{{instance}} write buffers"), width=8),
    graph("Threads", "none", "Platform threads; virtual threads are not counted.", ("jvm_threads_live_threads{@}", "{{instance}}"), width=8),
    row("Process"),
    graph("CPU usage", "none", "Cores used by the process.",
          ("rate(process_cpu_seconds_total{@}[$__rate_interval])", "{{instance}}"), width=8),
    graph("Memory", "bytes", "Resident memory, including off-heap memory.", ("process_resident_memory_bytes{@}", "{{instance}}"), width=8),
    graph("File descriptors", "percentunit", "Open file descriptors as a share of the limit.",
          ("process_open_fds{@} / process_max_fds{@}", "{{instance}}"), width=8, top=1),
    graph("Uptime", "s", "Time since the process started: each drop is a restart.",
          ("time() - process_start_time_seconds{@}", "{{instance}}"), width=8),
    row("Machine"),
    graph("CPU", "percentunit", "CPU utilisation, including other processes.", ("system_cpu_usage{@}", "{{instance}}"), width=8, top=1),
    graph("Load", "none", "Load average per processor.",
          ("system_load_average_1m{@} / system_cpus{@}", "{{instance}}"), width=8),
    graph("Disk free", "bytes", "On the disk with the data folder.", ("meridian_disk_free_bytes{@}", "{{instance}}"), width=8),
]

DASHBOARDS = {
    "overview": ("Overview", "Health of the cluster and its components.", OVERVIEW),
    "store": ("Store and consensus", "Raft, write latency and the store.", STORE),
    "machine": ("JVM and machine", "Resource usage of the processes and machines.", MACHINE),
    **{each["NAME"]: (each["TITLE"], each["DESCRIPTION"], each["PANELS"]) for each in COMPONENTS},
}


def choice(name, label, query):
    return {
        "type": "query",
        "name": name,
        "label": label,
        "datasource": SOURCE,
        "query": {"query": query, "refId": name},
        "refresh": 2,
        "sort": 1,
        "multi": True,
        "includeAll": True,
        "allValue": ".*",
        "current": {"text": ["All"], "value": ["$__all"]},
    }


def placed(panels):
    """Lays out panels from left to right, wrapping at the grid's width."""
    x = y = line = 0
    for number, panel in enumerate(panels, start=1):
        panel = dict(panel)
        width, height = panel.pop("width"), panel.pop("height")
        if x + width > WIDTH:
            x, y, line = 0, y + line, 0
        place = {"x": x, "y": y, "w": width, "h": height}
        x, line = x + width, max(line, height)
        if panel["type"] != "row":
            panel["datasource"] = SOURCE
        yield {"id": number, "gridPos": place, **panel}


def dashboard(name, title, description, panels):
    return {
        "uid": f"meridian-{name}",
        "title": f"Meridian: {title}",
        "description": description,
        "tags": ["meridian"],
        "schemaVersion": 39,
        "editable": True,
        "refresh": "30s",
        "time": {"from": "now-3h", "to": "now"},
        "links": [
            {
                "type": "dashboards",
                "title": "Meridian",
                "tooltip": "The other dashboards, with the same selection",
                "icon": "external link",
                "targetBlank": False,
                "tags": ["meridian"],
                "asDropdown": False,
                "includeVars": True,
                "keepTime": True,
            }
        ],
        "templating": {
            "list": [
                {"type": "datasource", "name": "datasource", "label": "Prometheus", "query": "prometheus"},
                choice("cluster", "Cluster", 'label_values(up{job=~"meridian.*"}, cluster)'),
                choice("node", "Node", 'label_values(up{job=~"meridian.*", cluster=~"$cluster"}, instance)'),
            ]
        },
        "panels": list(placed(panels)),
    }


def alerts_page(rules):
    def field(name, rule):
        text = re.search(rf'(?m){name}: "?(.*?)"?$', rule)[1].replace('\\"', '"')
        text = re.sub(r"\{\{ \$labels\.(\w+) }}", lambda label: label[1].replace("instance", "node").upper(), text)
        return re.sub(r"\{\{ \$value.*?}}", "N", text).replace("|", "\\|")

    page = "# Alerts\n\nThis page is generated from the rules for Prometheus. [The guide](../guides/monitoring.md) sets them up.\n"
    for severity, meaning in [("critical", "Clients are affected, or will be by the next fault."),
                              ("warning", "It will get worse by itself. Look at it today."), ("info", "No action is needed yet.")]:
        page += f"\n## {severity.title()}\n\n{meaning}\n\n| alert | summary | what to do |\n|---|---|---|\n"
        for rule in rules.split("- alert: ")[1:]:
            if re.search(r"severity: (\w+)", rule)[1] == severity:
                page += f"| {rule.split()[0]} | {field('summary', rule)} | {field('description', rule)} |\n"
    return page


def main():
    project = pathlib.Path(sys.argv[1]) if len(sys.argv) > 1 else OPS.parent
    folder = project / "ops"
    for part in ("ops/grafana", "ops/prometheus", "docs/reference"):
        (project / part).mkdir(parents=True, exist_ok=True)
    groups = [file.read_text().removeprefix("groups:") for file in sorted(OPS.parent.glob("services/*/src/main/ops/rules.yaml"))]
    rules = "# Generated by ops/make.py.\n" + (OPS / "node.rules.yaml").read_text() + "".join(groups)
    (folder / "prometheus/meridian.rules.yaml").write_text(rules)
    (project / "docs/reference/alerts.md").write_text(alerts_page(rules))
    for name, (title, description, panels) in DASHBOARDS.items():
        text = json.dumps(dashboard(name, title, description, panels), indent=2)
        (folder / f"grafana/meridian-{name}.json").write_text(text + "\n")


main()
