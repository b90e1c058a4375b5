groups:
  - name: meridian-files
    rules:
      - alert: MeridianFilesChunksMissing
        expr: meridian_files_chunks_missing > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} lacks {{ $value }} chunks of files, and cannot get them"
          description: "Bring back missing nodes and free disk space, then run `./meridian files repair`."
