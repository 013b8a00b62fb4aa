-- A database that pay.py of release 5c456ac8 wrote, with the keys and the chain of vectors.json. Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('order-1','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 1, "validUntil": 1798302657890, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "1500000", "memo": "caf\u00e9"}, "signature": "e0c7b50d9633447603f5df5f0741e73f648b97ef5b2df5f69d7005369f68bd9e3c486f4b8706b2554c412b3eeef8d5988f34557eab832b74fa6babfc8e18e80b"}');
INSERT INTO "outbox" VALUES('order-2','{"tx": {"kind": "transfer", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 2, "validUntil": 1798302546760, "fee": "1000", "to": "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89", "amount": "1500000", "memo": "caf\u00e9"}, "signature": "d01950449ffd798f859242f571ebca160dbf9681b12a5c1f82f8656ff54b0ea948aa5daf846b429f76e7e0760693637d5947c673a0fdc2dc0e488b14c9a62b0f"}');
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
INSERT INTO "position" VALUES('pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89','7.0.2ae84dd0');
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
INSERT INTO "received" VALUES('abababababababababababababababababababababababababababababababab','order-1','1500000');
COMMIT;
