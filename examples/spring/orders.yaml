name: orders
databases: {orders: }
topics: {purchases: }
buckets: {receipts: }
services:
  web:
    build: target/orders.jar
    command: [java, -XX:TieredStopAtLevel=1, -Xmx256m, -jar, orders.jar]
    memory: 768MiB
    secrets: [PAYMENT_KEY]
    health: /actuator/health
    route: /
    start-timeout: 3m
