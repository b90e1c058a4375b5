-- The functions and steps of pipeline.yaml that DuckDB writes differently. It runs the other steps as they are.
CREATE MACRO date_format(t, pattern) AS if(pattern = 'HHmm', strftime(t, '%H%M'), strftime(t, '%Y-%m-%d'));
CREATE MACRO split_index(text, separator, n) AS split_part(text, separator, n + 1);
CREATE MACRO windows(events, slide) AS TABLE
  SELECT *, time_bucket(to_seconds(slide), ts) - to_seconds(range) AS window_start, window_start + interval 10 second AS window_end
  FROM query_table(events), range(0, 10, slide);

CREATE VIEW timed AS FROM bid;
CREATE VIEW sliding AS SELECT window_start, window_end, auction, count(*) AS bids FROM windows('bid', 2) GROUP BY ALL;
CREATE VIEW highest AS SELECT window_start, window_end, max(price) AS price FROM windows('bid', 10) GROUP BY ALL;
CREATE VIEW joined AS FROM windows('person', 10);
CREATE VIEW selling AS SELECT DISTINCT window_start, window_end, seller FROM windows('auction', 10);
CREATE VIEW q11 AS
  WITH gaps AS (SELECT bidder, ts, coalesce(ts > lag(ts) OVER (PARTITION BY bidder ORDER BY ts) + interval 10 second, true) AS starts FROM bid),
    sessions AS (SELECT *, sum(starts::int) OVER (PARTITION BY bidder ORDER BY ts) AS n FROM gaps)
  SELECT bidder, min(ts) AS window_start, max(ts) + interval 10 second AS window_end, count(*) AS bids FROM sessions GROUP BY bidder, n;
CREATE VIEW q12 AS SELECT bidder, count(*) AS bids FROM bid GROUP BY ALL;
CREATE VIEW q13 AS SELECT auction, bidder, price, 'group ' || auction % 10 AS label FROM bid WHERE auction % 10 < 5;
