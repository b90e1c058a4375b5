# Orders from PostgreSQL and clicks from a webhook, joined, scored and aggregated per minute.
name: sales
checkpoint: 5s

sources:
  orders:
    postgres: {connection: shop, table: orders, take: inserts}
    columns: {id: bigint, customer: string, country: string, amount: "decimal(10,2)", placed: timestamp}
    defaults: {country: unknown}
    require: [amount > 0]
    mask: {customer: hash}
    time: {column: placed}
  clicks:
    webhook: {}
    columns: {id: bigint, customer: string, campaign: string, seen: timestamp}
    require: [customer IS NOT NULL]
    unique: {key: id}
    mask: {customer: hash}
    time: {column: seen}

steps:
  attributed: |
    SELECT o.country, o.amount, o.placed, c.campaign, score('fraud', o.amount, o.country) AS risk
    FROM orders o JOIN clicks c
      ON o.customer = c.customer AND c.seen BETWEEN o.placed - INTERVAL '30' SECOND AND o.placed
  minutes: |
    SELECT window_start AS starts, country, campaign, COUNT(*) AS orders, SUM(amount) AS revenue,
      COUNT(*) FILTER (WHERE risk > 0.5) AS suspicious
    FROM TUMBLE(TABLE attributed, DESCRIPTOR(placed), INTERVAL '1' MINUTE)
    GROUP BY window_start, window_end, country, campaign

sinks:
  live: {from: minutes, topic: sales}
  history: {from: minutes, files: "s3://sales/minutes", partition-by: country, retention: 30d}
