name: orders
home: us
survive: region

databases: {orders: }
topics: {purchases: }
buckets: {receipts: }
scale:
  web:
    min: 1
    max: 1
    process:
      command: [java, -XX:TieredStopAtLevel=1, -Xmx256m, -jar, orders.jar]
      directory: /usr/local/share/orders
      account: app-orders
      health: /actuator/health
      start-timeout: 3m
role:
  grants:
    - admin database orders # Flyway changes the schema.
    - readwrite cache orders:*
    - read group orders-*
    - readwrite service orders
    - write check-target name:n* # Spring registers a health check of its host, here n1 to n3.
    - read registry-key config/*
