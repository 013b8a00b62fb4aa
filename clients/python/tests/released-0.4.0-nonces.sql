-- SQLiteOutbox of release 0.4.0 stored the paid "Invoice 1" and the pending "invoice-2" in a new database.
-- Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('Invoice 1','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 3, "validUntil": 1799158430508, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "5", "memo": "caf\u00e9"}, "signature": "a1fa1c9828169bb950275e643ac24baeaa9df7db9b806f929c5ded6dfd1af3314833dc074361f34caf7f3684e3c9f9d7a047d2f362ebb8961afecb6a5e39e508"}');
INSERT INTO "outbox" VALUES('invoice-2','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 4, "validUntil": 1799157769831, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "7", "memo": "tea"}, "signature": "debe9ce93fec0e7e77de43b862b6af3dd64df3602d2dd4ca08d0475031c3c36757fdbf591c7cc99c16bed3af1bfd3a011cc197272f7ab63e92479b9d889ab203"}');
CREATE TABLE outbox_index (id TEXT PRIMARY KEY, name TEXT NOT NULL);
INSERT INTO "outbox_index" VALUES('6741a8d63ce641fcc8c53dad609416d09f20a134fcc689da44476df98a4d897d','Invoice 1');
INSERT INTO "outbox_index" VALUES('c2d9943cd9dfae80d351f2d54e4e11579dc7a86857abd0ada73faac6f6a6981a','invoice-2');
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
COMMIT;
