# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "time", "Time", "Clock error and time sources."

PANELS = [
    row("Clock error"),
    graph("Error bound", "s", "The maximum error of the node's clock. Absent while unknown, as without time servers.",
          ("meridian_time_bound_seconds{@}", "{{instance}}")),
    graph("Synchronised", "none", "1 while the time servers agree.", ("meridian_time_synchronised{@}", "{{instance}}"), top=1),
    graph("Time servers", "none", "Configured servers, truechimers and falsetickers.",
          ("meridian_time_sources{@}", "{{instance}} configured"),
          ("meridian_time_sources_agreeing{@}", "{{instance}} agree"),
          ("meridian_time_sources_lying{@}", "{{instance}} wrong")),
    graph("Outvoted", "none", "1 while the system clock disagrees with the majority and is ignored.",
          ("meridian_time_outvoted{@}", "{{instance}}"), top=1),
    graph("Outlier nodes", "none", "Other nodes whose system clocks disagree with the majority.", ("meridian_time_nodes_apart{@}", "{{instance}}")),
    graph("Clock drift", "ppm", "The frequency error of each system clock. 50 ppm is 4 seconds a day.",
          ("abs(meridian_time_rate_ppm{@})", "{{instance}}")),
]
