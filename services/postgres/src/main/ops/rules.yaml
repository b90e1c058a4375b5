groups:
  - name: meridian-postgres
    rules:
      - alert: MeridianPostgresUnavailable
        expr: max by (cluster) (meridian_postgres_databases{state="unavailable"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} PostgreSQL databases cannot commit"
          description: "`meridian sql list` names the replicas that are needed."
      - alert: MeridianPostgresLagging
        expr: meridian_postgres_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A PostgreSQL standby on {{ $labels.instance }} is over a minute behind"
          description: "It serves no reads, and a failover may have to wait for its replay."
      - alert: MeridianPostgresBackupFailing
        expr: max by (cluster) (meridian_postgres_backups_failing > 0 or meridian_postgres_backup_overdue_seconds > 6 * 3600)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "PostgreSQL's backups, trial restores or WAL archiving fail"
          description: "The newest backup may not be restorable, and WAL accumulates on the disks until it is archived. `meridian sql list` shows the error."
