CREATE TABLE accounts (customer text PRIMARY KEY, cents bigint NOT NULL);

INSERT INTO accounts VALUES ('ann', 100000000), ('李雷', 100000000), ('tom', 10000);
