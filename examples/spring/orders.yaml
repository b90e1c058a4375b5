name: orders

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
      health: /actuator/health
      start-timeout: 3m
role:
  grants:
    - admin database orders # Flyway changes the schema.
    - readwrite cache orders:*
    - read group orders-*
    - readwrite service orders
    - read registry-key config/*
