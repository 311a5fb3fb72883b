CREATE TABLE prices (price int NOT NULL);
INSERT INTO prices VALUES (5);

-- The order's number is the payment's idempotency key.
CREATE TABLE charges (order_id bigint PRIMARY KEY, amount int NOT NULL);

-- The rows that are not yet announced are the outbox.
CREATE TABLE orders (id bigint PRIMARY KEY, price int NOT NULL, announced boolean NOT NULL DEFAULT false);
