-- Prints what does not add up, once no order is being placed. Its variables are JSON: the ids of the orders that were
-- `acknowledged`, and the `stock_before` and `money_before` the first of them.
--
-- The orders are read first. If none is pending, the other databases no longer change.
\connect orders
SELECT coalesce(json_agg(orders), '[]') AS orders, (SELECT count(*) FROM event_publication) AS unsent_by_orders FROM orders \gset
\connect stock
SELECT json_object_agg(name, available) AS stock, json_object_agg(name, cents) AS prices,
       (SELECT count(*) FROM event_publication) AS unsent_by_stock FROM items \gset
\connect payments

WITH orders AS (
    SELECT * FROM json_to_recordset(:'orders') AS (id text, customer text, item text, quantity int, cents bigint, state text)
), totals AS (
    SELECT 'stock of ' || key AS name, value::bigint AS before, (:'stock'::json ->> key)::bigint AS after,
           (SELECT coalesce(sum(quantity), 0) FROM orders WHERE item = key AND state = 'COMPLETED') AS sold
    FROM json_each_text(:'stock_before')
    UNION ALL
    SELECT 'money of ' || key, value::bigint, (SELECT cents FROM accounts WHERE customer = key),
           (SELECT coalesce(sum(cents), 0) FROM orders WHERE customer = key AND state = 'COMPLETED')
    FROM json_each_text(:'money_before')
)
SELECT format('Order %s is pending.', id) FROM orders WHERE state = 'PENDING'
UNION ALL
SELECT 'An event is pending in an outbox.' WHERE :unsent_by_orders + :unsent_by_stock + (SELECT count(*) FROM event_publication) > 0
UNION ALL
SELECT format('Order %s has the wrong price.', id) FROM orders WHERE cents <> quantity * (:'prices'::json ->> item)::bigint
UNION ALL
SELECT format('Order %s is %s, against the limit of a payment.', id, state) FROM orders
WHERE customer <> 'tom' AND state = CASE WHEN cents > 100000 THEN 'COMPLETED' ELSE 'CANCELLED' END
UNION ALL
SELECT format('Order %s was acknowledged, but is missing.', id)
FROM json_array_elements_text(:'acknowledged') AS id WHERE id NOT IN (SELECT id FROM orders)
UNION ALL
SELECT format('The %s is %s instead of %s.', name, after, before - sold) FROM totals WHERE after IS DISTINCT FROM before - sold
UNION ALL
SELECT format('The %s is negative.', name) FROM totals WHERE after < 0
UNION ALL
SELECT format('No order is %s, so the run has not tested that.', outcome)
FROM unnest('{COMPLETED, CANCELLED, SOLD_OUT}'::text[]) AS outcome WHERE outcome NOT IN (SELECT state FROM orders);
