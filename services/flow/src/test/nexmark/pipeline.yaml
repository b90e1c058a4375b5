# The queries of the Nexmark benchmark, with fewer payload columns. Flink cannot plan q6, a moving average of updated rows.
name: nexmark
sources:
  person: {topic: person, columns: {id: bigint, name: string, city: string, state: string, ts: timestamp}, time: {column: ts, idle: 1h}}
  auction:
    topic: auction
    columns: {id: bigint, item: string, seller: bigint, category: bigint, ts: timestamp, expires: timestamp}
    time: {column: ts, idle: 1h}
  bid:
    topic: bid
    columns: {auction: bigint, bidder: bigint, price: bigint, channel: string, url: string, extra: string, ts: timestamp}
    time: {column: ts, idle: 1h}
lookups:
  labels: {keys: {prefix: label/}, columns: {key: string, label: string}, cache: 1h}
steps:
  timed: |
    SELECT auction, bidder, price, PROCTIME() AS arrived FROM bid
  valid: |
    SELECT id, item, category, bidder, price, CAST(b.ts AS TIMESTAMP(3)) AS ts
    FROM auction a JOIN bid b ON a.id = b.auction AND b.ts BETWEEN a.ts AND a.expires
  classes: |
    SELECT *, DATE_FORMAT(ts, 'yyyy-MM-dd') AS dt, price < 10000 AS low, price BETWEEN 10000 AND 999999 AS medium, price > 999999 AS high FROM bid
  sliding: |
    SELECT window_start, window_end, auction, COUNT(*) AS bids
    FROM HOP(TABLE bid, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND) GROUP BY window_start, window_end, auction
  highest: |
    SELECT window_start, window_end, MAX(price) AS price FROM TUMBLE(TABLE bid, DESCRIPTOR(ts), INTERVAL '10' SECOND) GROUP BY window_start, window_end
  joined: |
    SELECT window_start, window_end, id, name FROM TUMBLE(TABLE person, DESCRIPTOR(ts), INTERVAL '10' SECOND) GROUP BY window_start, window_end, id, name
  selling: |
    SELECT window_start, window_end, seller FROM TUMBLE(TABLE auction, DESCRIPTOR(ts), INTERVAL '10' SECOND) GROUP BY window_start, window_end, seller
  q0: |
    SELECT * FROM bid
  q1: |
    SELECT auction, bidder, price * 0.908 AS euros, ts FROM bid
  q2: |
    SELECT auction, price FROM bid WHERE auction % 123 = 0
  q3: |
    SELECT a.id, name, city, state FROM person p JOIN auction a ON seller = p.id WHERE category = 10 AND state IN ('CA', 'ID', 'OR')
  q4: |
    SELECT category, FLOOR(AVG(price)) AS price FROM (SELECT category, MAX(price) AS price FROM valid GROUP BY category, id) GROUP BY category
  q5: |
    SELECT s.window_start, auction, bids FROM sliding s
    JOIN (SELECT window_start, window_end, MAX(bids) AS most FROM sliding GROUP BY window_start, window_end) m
    ON s.window_start = m.window_start AND s.window_end = m.window_end AND bids >= most
  q7: |
    SELECT auction, bidder, b.price, ts FROM bid b JOIN highest h ON b.price = h.price AND ts BETWEEN window_start AND window_end
  q8: |
    SELECT id, name, j.window_start FROM joined j JOIN selling s ON id = seller AND j.window_start = s.window_start AND j.window_end = s.window_end
  q9: |
    SELECT id, item, bidder, price, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY price DESC, ts) AS n FROM valid) WHERE n = 1
  q10: |
    SELECT auction, bidder, price, ts, dt, DATE_FORMAT(ts, 'HHmm') AS hm FROM classes
  q11: |
    SELECT bidder, window_start, window_end, COUNT(*) AS bids
    FROM SESSION(TABLE bid PARTITION BY bidder, DESCRIPTOR(ts), INTERVAL '10' SECOND) GROUP BY bidder, window_start, window_end
  q12: |
    SELECT bidder, SUM(bids) AS bids FROM (
      SELECT bidder, COUNT(*) AS bids FROM TUMBLE(TABLE timed, DESCRIPTOR(arrived), INTERVAL '10' SECOND) GROUP BY bidder, window_start, window_end)
    GROUP BY bidder
  q13: |
    SELECT auction, bidder, price, label FROM timed t JOIN labels FOR SYSTEM_TIME AS OF t.arrived l ON l.key = 'label/' || CAST(auction % 10 AS STRING)
  q14: |
    SELECT auction, bidder, price * 0.908 AS euros, CHAR_LENGTH(extra) - CHAR_LENGTH(REPLACE(extra, 'c', '')) AS letters,
      CASE WHEN HOUR(ts) < 7 THEN 'night' WHEN HOUR(ts) < 19 THEN 'day' ELSE 'evening' END AS part
    FROM bid WHERE price * 0.908 BETWEEN 1000000 AND 50000000
  q15: |
    SELECT dt, COUNT(*) AS bids, COUNT(*) FILTER (WHERE low) AS low_bids, COUNT(DISTINCT bidder) AS bidders,
      COUNT(DISTINCT bidder) FILTER (WHERE medium) AS medium_bidders, COUNT(DISTINCT auction) FILTER (WHERE high) AS high_auctions
    FROM classes GROUP BY dt
  q16: |
    SELECT channel, dt, MAX(DATE_FORMAT(ts, 'HHmm')) AS hm, COUNT(*) FILTER (WHERE high) AS high_bids, COUNT(DISTINCT auction) AS auctions,
      COUNT(DISTINCT bidder) FILTER (WHERE low) AS low_bidders, COUNT(DISTINCT auction) FILTER (WHERE medium) AS medium_auctions
    FROM classes GROUP BY channel, dt
  q17: |
    SELECT auction, dt, COUNT(*) AS bids, COUNT(*) FILTER (WHERE medium) AS medium_bids,
      MIN(price) AS lowest, MAX(price) AS highest, FLOOR(AVG(price)) AS mean, SUM(price) AS total
    FROM classes GROUP BY auction, dt
  q18: |
    SELECT auction, bidder, price, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY auction, bidder ORDER BY ts DESC) AS n FROM bid) WHERE n = 1
  q19: |
    SELECT auction, n, price FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY auction ORDER BY price DESC) AS n FROM bid) WHERE n <= 10
  q20: |
    SELECT id, item, seller, expires, bidder, price FROM bid b JOIN auction a ON b.auction = id WHERE category = 10
  q21: |
    SELECT * FROM (
      SELECT auction, price, CASE LOWER(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1' WHEN 'facebook' THEN '2' WHEN 'baidu' THEN '3'
        ELSE REGEXP_EXTRACT(url, 'channel_id=([0-9]+)', 1) END AS channel_id FROM bid)
    WHERE channel_id <> ''
  q22: |
    SELECT auction, price, SPLIT_INDEX(url, '/', 3) AS a, SPLIT_INDEX(url, '/', 4) AS b, SPLIT_INDEX(url, '/', 5) AS c FROM bid
  q23: |
    SELECT name, item, price FROM bid JOIN person p ON bidder = p.id JOIN auction ON bidder = seller
sinks:
  q0: {from: q0, topic: q0}
  q1: {from: q1, topic: q1}
  q2: {from: q2, topic: q2}
  q3: {from: q3, topic: q3}
  q4: {from: q4, topic: q4, key: category}
  q5: {from: q5, topic: q5, key: [window_start, auction]}
  q7: {from: q7, topic: q7}
  q8: {from: q8, topic: q8}
  q9: {from: q9, topic: q9, key: id}
  q10: {from: q10, files: "s3://lake/q10", format: parquet, partition-by: [dt, hm]}
  q11: {from: q11, topic: q11}
  q12: {from: q12, topic: q12, key: bidder}
  q13: {from: q13, topic: q13}
  q14: {from: q14, topic: q14}
  q15: {from: q15, topic: q15, key: dt}
  q16: {from: q16, topic: q16, key: [channel, dt]}
  q17: {from: q17, topic: q17, key: [auction, dt]}
  q18: {from: q18, topic: q18, key: [auction, bidder]}
  q19: {from: q19, topic: q19, key: [auction, n]}
  q20: {from: q20, topic: q20}
  q21: {from: q21, topic: q21}
  q22: {from: q22, topic: q22}
  q23: {from: q23, topic: q23}
