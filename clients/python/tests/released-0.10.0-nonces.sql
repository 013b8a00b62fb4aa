-- SQLiteOutbox of release 0.10.0 stored the paid "Invoice 1" and the pending "invoice-2" in the tables of released.sql.
-- Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('Invoice 1','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 3, "validUntil": 1799155791238, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "5", "memo": "caf\u00e9"}, "signature": "a1d90155aaa469841648761eef71ec6999211ab0c7d2780e8fbd7107af94514f919dfbee64fe04153e31a5a7e0200cc3e8f53773619c51994b749a9ea97edf08"}');
INSERT INTO "outbox" VALUES('invoice-2','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 4, "validUntil": 1799155310183, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "7", "memo": "tea"}, "signature": "cb8a307f678067ba892e165bf592f6e053df546dea1fae6b4e8695170db38fea0c81cdd6b4a9df1e773c49afd9bc34a040d1d9d6a5295c6828ccdc09095df200"}');
CREATE TABLE outbox_index (id TEXT PRIMARY KEY, name TEXT NOT NULL);
INSERT INTO "outbox_index" VALUES('5032d764ab3c8af29f4db3ed54ac26815c4cc223d8d509cf8075f7c711718700','Invoice 1');
INSERT INTO "outbox_index" VALUES('eb9d632bd5a8527389650760b87fc21cd9dccb10276a7a48bb351eaff1987fd4','invoice-2');
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
COMMIT;
