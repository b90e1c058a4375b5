groups:
  - name: meridian-sso
    rules:
      - alert: MeridianIdentityProviderDown
        expr: avg_over_time(meridian_sso_provider_up[3m]) < 0.5
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the identity provider {{ $labels.provider }}"
          description: People cannot log in, and their sessions will end. `meridian sso provider list` shows the error.
