name: mall
home: eu
survive: region           # each service runs in all regions, and each database has a replica there

databases:
  orders:
  stock:
  payments:

cache:                    # a keyspace of its own, for Redisson

topics:
  order-events: {partitions: 3}

services:
  orders:
    build: orders/target/orders.jar
    command: [java, -XX:TieredStopAtLevel=1, -Xmx192m, -jar, orders.jar]
    env: {PGDATABASE: orders}
    memory: 640MiB
    near: none
    start-timeout: 5m
    health: /actuator/health/readiness
    route: /orders
  stock:
    build: stock/target/stock.jar
    command: [java, -XX:TieredStopAtLevel=1, -Xmx192m, -jar, stock.jar]
    env: {PGDATABASE: stock}
    memory: 640MiB
    near: none
    start-timeout: 5m
  payments:
    build: payments/target/payments.jar
    command: [java, -XX:TieredStopAtLevel=1, -Xmx192m, -jar, payments.jar]
    env: {PGDATABASE: payments}
    memory: 640MiB
    near: none
    start-timeout: 5m
    health: /actuator/health/readiness

jobs:
  report:
    command: [psql, -c, "SELECT state, count(*), sum(cents) AS cents FROM orders GROUP BY state ORDER BY state"]
    env: {PGDATABASE: orders}
    schedule: 0 6 * * *
    timezone: Asia/Shanghai
