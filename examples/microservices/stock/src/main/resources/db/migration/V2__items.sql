CREATE TABLE items (name text PRIMARY KEY, cents bigint NOT NULL, available int NOT NULL);

INSERT INTO items VALUES ('tea', 500, 10000), ('茶壶', 4000, 10000), ('piano', 900000, 100), ('ticket', 2000, 4);
