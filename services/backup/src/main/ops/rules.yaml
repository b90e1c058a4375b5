groups:
  - name: meridian-backup
    rules:
      - alert: MeridianBackupOverdue
        expr: max by (cluster) (meridian_backup_interval_seconds > 0) * 2 < time() - max by (cluster) (meridian_backup_last_success_timestamp_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has missed a backup"
          description: "`./meridian backup now` starts a backup and shows the error."
