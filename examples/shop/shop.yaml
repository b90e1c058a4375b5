name: shop
home: eu
survive: region

spaces:
  orders:                 # each order, with its message in the same transaction
  carts: {kind: paxos}    # no leader: each region writes to its nearest majority
  sales:                  # the pipeline's totals

topics:
  orders: {partitions: 3}

buckets:
  assets:
  invoices: {versioning: true}

databases:
  shop:

pipelines:
  sales:
    checkpoint: 5s
    sources:
      orders:
        topic: orders
        columns: {id: string, customer: string, region: string, cents: bigint}
        require: [customer IS NOT NULL, region IS NOT NULL, cents > 0]
    steps:
      by_region: SELECT region, COUNT(*) AS orders, SUM(cents) AS cents FROM orders GROUP BY region
      by_customer: SELECT customer, COUNT(*) AS orders, SUM(cents) AS cents FROM orders GROUP BY customer
    sinks:
      regions: {from: by_region, key: [region], keys: {space: sales, prefix: region/}}
      customers: {from: by_customer, key: [customer], keys: {space: sales, prefix: customer/}}

services:
  web:
    build: .
    before: [node, src/setup.js]   # creates the tables, and uploads the images
    command: [node, --import, ./src/telemetry.js, src/web.js]
    memory: 384MiB
    near: none                     # in every region; by default it would run only beside its database
    instances:
      max: 3
      signals: {rate: {target: 8}}
  warehouse:
    build: .
    command: [node, --import, ./src/telemetry.js, src/warehouse.js]
    memory: 384MiB
    near: none
    secrets: [INVOICE_KEY]
    health: none
    watch: 5s                      # it shows quickly whether it works; the default for a worker is 20s

jobs:
  report:
    build: .
    command: [node, src/report.js]
    schedule: 0 6 * * *
    timezone: Europe/Berlin

gateway:                  # in place of the service's `route`, since the shop uses the CDN
  services:
    shop-web: {discover: {by: registry, name: shop-web}}
  routes:
    - {match: {path: /assets/*}, rewrite: "/{rest}", files: {bucket: assets}, cache: true}
    - {match: {path: /api/*}, service: shop-web}
    - {service: shop-web, cache: true}
  listeners:
    shop: {address: "127.0.0.1:8080"}

telemetry:
  alerts:
    errors: {error-rate: 5%, service: web, for: 1m}

role:
  grants:
    - read space:sales *
