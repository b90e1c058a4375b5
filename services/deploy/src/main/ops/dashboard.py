# Read by ops/make.py, which defines the functions.
NAME, TITLE, DESCRIPTION = "deploy", "Applications", "The rollouts and the jobs of applications."

PANELS = [
    row("Applications"),
    graph("Rollouts", "none", "In progress.", ("max(meridian_deploy_rollouts{@})", "rollouts")),
    graph("Jobs", "none", "Jobs whose last run has not succeeded, and runs that were missed within a day.",
          ("max(meridian_deploy_jobs_failing{@})", "failing"), ("max(meridian_deploy_runs_missed{@})", "missed")),
]

OVERVIEW = []
