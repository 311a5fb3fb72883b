-- Each run begins with a new database, made from this file.
-- The tests read charges.order_id, charges.amount and orders.id. You can add columns, constraints and tables.

CREATE TABLE prices (price int NOT NULL);
INSERT INTO prices VALUES (5);

CREATE TABLE charges (order_id bigint NOT NULL, amount int NOT NULL);

CREATE TABLE orders (id bigint NOT NULL, price int NOT NULL);
