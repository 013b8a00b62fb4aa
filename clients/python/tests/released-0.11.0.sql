-- SQLiteOutbox of release 0.11.0 stored the paid "Invoice 1" and the pending "invoice-2" in a new database.
-- Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('Invoice 1','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 5261114481537452, "validUntil": 1799462744063, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "5", "memo": "caf\u00e9"}, "signature": "aeb8daa59b2ee251083ff3b60b79f62f8ccb6fd3719dab184e0116994454268f9b62942be0061844549d63d1481d0cd5ec7ac6313f8cd6bdd874c88323879501"}');
INSERT INTO "outbox" VALUES('invoice-2','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 7560822490419270, "validUntil": 1799462039753, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "7", "memo": "tea"}, "signature": "dee422e15bf2b43f0b271f47d4de9be505c9fa2c146d4e7db29139cd7ace7f95d63c29ca4f6193f4406cc3a6fd35b63855241a6ed4c4deab7af048664151650b"}');
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
COMMIT;
