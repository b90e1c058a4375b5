name: orders
databases: {orders: }
topics: {purchases: }
buckets: {receipts: }
services:
  web:
    build: target/orders.jar
    command: [java, -XX:TieredStopAtLevel=1, -Xmx256m, -jar, orders.jar]
    memory: 768MiB
    near: none    # in every region, and not only beside its database
    secrets: [PAYMENT_KEY]
    health: /actuator/health
    route: /
    start-timeout: 3m
