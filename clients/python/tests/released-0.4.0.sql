-- SQLiteOutbox of release 0.4.0 stored order-1 of released.sql, and replaced it with stored_deal.json. Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
INSERT INTO "outbox" VALUES('invoice-17','{"tx": {"kind": "deal", "from": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "nonce": 5445319917542661, "validUntil": 1767229200123, "fee": "2000", "to": "pos1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq5sfrp3", "amount": "0", "memo": "invoice-17", "payload": "81855820eaec093453c01eed9b2056b001fb1d20aafa17382131a01afba2c54bbfc22bde582088ce14fa104b110fc83fd2a0aba22972ba9bac07cd7399e0a3a5df7d2582a8a41a032c000319271040"}, "signature": "00000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000", "approvals": [{"account": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "key": "pos1atkqjdzncq0wmxeq26cqr7cayz4059ecyyc6qxhm5tz5h07z900qvq2hdm", "signature": "4edcc96f57d0b2e94760d43244c16a94915682b992eeefaf27436803e0876f9ae6466256d74c4ad740735a80d87445c1dfecbacfd8189d3364ddfe39069db706"}]}');
CREATE TABLE outbox_index (id TEXT PRIMARY KEY, name TEXT NOT NULL);
INSERT INTO "outbox_index" VALUES('05aec51a6520bc2d2c338ff55125693c3a2b07a34cdaf6b491b089bbbe9a8898','invoice-17');
INSERT INTO "outbox_index" VALUES('460feab8b792e3c769d5d7c3006406e86c544788660250bb088ed682b4c5a13c','invoice-17');
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
COMMIT;
