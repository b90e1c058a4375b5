groups:
  - name: meridian-deploy
    rules:
      - alert: MeridianJobFailing
        expr: max by (cluster) (meridian_deploy_jobs_failing) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last run of {{ $value }} jobs has not succeeded"
          description: "`meridian app list` names the applications, and `meridian app runs` shows why."
      - alert: MeridianJobMissed
        expr: max by (cluster) (meridian_deploy_runs_missed) > 0
        labels: {severity: warning}
        annotations:
          summary: "Runs of jobs could not start in time within the last day"
          description: "`meridian app runs` shows which."
