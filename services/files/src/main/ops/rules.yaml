groups:
  - name: meridian-files
    rules:
      - alert: MeridianFilesChunksMissing
        expr: meridian_files_chunks_missing > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is missing {{ $value }} chunks and cannot repair them"
          description: "Bring back missing nodes and free disk space, then run `./meridian files repair`."
