-- An auction site for 1,000 seconds, in Nexmark's proportions: 1 person and 3 auctions for 46 bids. It passes midnight.
CREATE MACRO pick(n, salt, bound) AS (md5_number_lower(n || salt) % bound)::bigint;
CREATE MACRO moment(n, total) AS timestamp '2026-01-01 23:52:00' + to_milliseconds(n * 1000000 // total);

CREATE TABLE person AS
SELECT range AS id, 'person ' || id AS name, 'city ' || pick(id, 'city', 10) AS city,
  ['AZ', 'CA', 'ID', 'OR', 'WA'][1 + pick(id, 'state', 5)] AS state, moment(id, 500) AS ts
FROM range(500);

CREATE TABLE auction AS
SELECT range AS id, 'item ' || id AS item, greatest(0, id // 3 - pick(id, 'seller', 8)) AS seller, 10 + pick(id, 'category', 5) AS category,
  moment(id, 1500) AS ts, ts + to_seconds(1 + pick(id, 'expires', 20)) AS expires
FROM range(1500);

CREATE TABLE bid AS
SELECT greatest(0, range * 3 // 46 + 2 - pick(range, 'auction', 20)) AS auction, greatest(0, range // 46 - pick(range, 'bidder', 30)) AS bidder,
  pow(10, 2 + pick(range, 'price', 600000) / 100000)::bigint AS price,
  ['Apple', 'Google', 'Facebook', 'Baidu', 'mail', 'print'][1 + pick(range, 'channel', 6)] AS channel,
  format('https://shop.example/a{}/b{}/c{}/item?q=1', range % 7, range % 11, range % 13) || if(range % 3 = 0, '', '&channel_id=' || range % 97) AS url,
  md5(range::text) AS extra, moment(range, 23000) AS ts
FROM range(23000);
