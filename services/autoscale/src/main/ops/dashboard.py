# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "autoscale", "Autoscaling", "The states of targets, and the instances on the nodes."

PANELS = [
    row("Autoscaling"),
    graph("Targets", "none", "By state; a target counts once for each region.", ("sum by (state) (meridian_autoscale_targets{@})", "{{state}}")),
    graph("Instances", "none", "Of the process driver.", ("meridian_autoscale_instances{@}", "{{instance}}")),
]

OVERVIEW = [graph("Autoscaling", "none", "Instances of the process driver.", ("sum(meridian_autoscale_instances{@})", "instances"), width=8)]
