CREATE TABLE orders (
    id uuid PRIMARY KEY,
    customer text NOT NULL,
    item text NOT NULL,
    quantity int NOT NULL,
    cents bigint NOT NULL,
    state text NOT NULL DEFAULT 'PENDING'
);
