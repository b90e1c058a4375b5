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

scale:
  web:
    min: 1
    max: 3
    process: {command: [shop, web], account: app-shop}
    signals:
      rate: {service: web, target: 8}
  warehouse:
    min: 1
    max: 1
    process: {command: [shop, warehouse], account: app-shop, health: none}

gateway:
  listeners:
    shop: {address: "127.0.0.1:8080"}
  services:
    web: {discover: {by: registry, name: web}}
  routes:
    - {match: {path: /assets/*}, rewrite: "/{rest}", files: {bucket: assets}, cache: true}
    - {match: {path: /api/*}, service: web}
    - {service: web, cache: true}

role:
  grants:
    - admin database shop
    - read space:sales *
    - read group warehouse
    - read service web
    - readwrite cache shop:*
    - readwrite subject shop.*
