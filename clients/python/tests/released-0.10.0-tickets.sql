-- SQLiteOutbox of release 0.10.0 stored the paid "Invoice 1" and the pending "invoice-2" in a new database.
-- Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('Invoice 1','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 5261114481537452, "validUntil": 1799155654515, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "5", "memo": "caf\u00e9"}, "signature": "b23f2ac5f2f895d3ebc163bad54d30c9023ea5bfabf6b9a3f9383bed04db0624e8fb1d71b86b2f9b553e472f72b4f0c036ca0157b13321f571e62978b0b22c0b"}');
INSERT INTO "outbox" VALUES('invoice-2','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 7560822490419270, "validUntil": 1799155109953, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "7", "memo": "tea"}, "signature": "f9e33533c38aada163565a736ee0bcda9754ecb082e412d93eac5b1bdaaf13041b2c6e1e695c8b915e2aa6ad90c990c9d798061000521b48ea0f92eb4d2b040b"}');
CREATE TABLE outbox_tickets (unused);
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
COMMIT;
