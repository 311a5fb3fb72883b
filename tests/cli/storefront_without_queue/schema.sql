-- The tests read charges.order_id, charges.amount and orders.id.

CREATE TABLE prices (price int NOT NULL);
INSERT INTO prices VALUES (5);

CREATE TABLE charges (order_id bigint PRIMARY KEY, amount int NOT NULL);

CREATE TABLE orders (id bigint PRIMARY KEY, price int NOT NULL);

CREATE TABLE mailed (order_id bigint PRIMARY KEY);
