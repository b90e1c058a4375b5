# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "time", "Time", "What the nodes know of the time."

PANELS = [
    row("How wrong the clocks can be"),
    graph("Bound of the error", "s", "The node's clock is at most so wrong. Nothing is shown while that is unknown, as it is without time servers.",
          ("meridian_time_bound_seconds{@}", "{{instance}}")),
    graph("Synchronised", "none", "1 while the time servers agree.", ("meridian_time_synchronised{@}", "{{instance}}"), top=1),
    graph("Time servers", "none", "How many are asked, agree with each other, and cannot be right.",
          ("meridian_time_sources{@}", "{{instance}} asked"),
          ("meridian_time_sources_agreeing{@}", "{{instance}} agree"),
          ("meridian_time_sources_lying{@}", "{{instance}} wrong")),
    graph("Outvoted", "none", "1 while the machine's clock is so far from those of most nodes that it is not followed.",
          ("meridian_time_outvoted{@}", "{{instance}}"), top=1),
    graph("Nodes apart", "none", "Other nodes whose machines' clocks are not with those of most.", ("meridian_time_nodes_apart{@}", "{{instance}}")),
    graph("Rate of the machines' clocks", "ppm", "How wrong each runs by itself. 50 ppm are 4 seconds a day.",
          ("abs(meridian_time_rate_ppm{@})", "{{instance}}")),
]
