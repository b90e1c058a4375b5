CREATE TABLE inbox (order_id uuid, step text, PRIMARY KEY (order_id, step));
