groups:
  - name: meridian-messaging
    rules:
      - alert: MeridianMessagingLosingMessages
        expr: increase(meridian_messaging_slow_consumers_total[5m]) > 0 or increase(meridian_messaging_dropped_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps disconnecting slow consumers, or dropping messages"
          description: "`meridian message top` shows the clients that are behind, and `meridian message bridge list` the bridges' errors."
      - alert: MeridianMessagingSubscriptionsNearlyFull
        expr: meridian_messaging_subscription_memory_ratio > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon refuse subscriptions"
          description: "Raise `messaging.memory` on all nodes."
