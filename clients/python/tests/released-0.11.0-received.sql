-- posnet.receive of release 0.11.0 wrote this at a node. The account got a deal too, which that call leaves out.
-- client/internal/withnode/testdata/0.11.0/cursors has the chain. Never change it.
BEGIN TRANSACTION;
CREATE TABLE outbox (name TEXT PRIMARY KEY, signed TEXT);
CREATE TABLE position (account TEXT PRIMARY KEY, cursor TEXT);
INSERT INTO "position" VALUES('pos1fmd02f6lpkzamvelxw6z52n3kyyj9ruj7erfzdemkn8h52lfw2lqarfute','5.0.f1b73740-be3d552f');
CREATE TABLE received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT);
INSERT INTO "received" VALUES('06733cf91f4fc1e1fad14db87915e168758f7cffba4b1bf3e936e6e71e1c501a','order-1','1');
INSERT INTO "received" VALUES('469ff4a402987bd4c92dcc4590b6bd7cc0829b8ce85f02a63179913b770f894d','order-3','3');
INSERT INTO "received" VALUES('f984d1024d480cd0105f6ea8d3364e411d644202e52ad47b81efcf35c1ddc69c','order-4','4');
COMMIT;
