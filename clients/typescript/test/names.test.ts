import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";

import { ApprovalFile, Key, type Network, type Outbox } from "../dist/index.js";
import { aliasesOf, checkNewName, fileAliasesOf, visibleName } from "../dist/names.js";
import { fileOutbox } from "../dist/node/index.js";
import { cancellationOrder, dealOrder, paymentOrder } from "../dist/order.js";
import { sign, signApproval } from "../dist/signed.js";
import { ticketFor } from "../dist/ticket.js";
import { type Body, fieldsOf, idOf } from "../dist/transaction.js";
import { temporaryDirectory } from "./directory.js";
import { euro, FakeChain, genesisHash } from "./fake-chain.js";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));
const [acme, bob, carol, dan] = [1, 2, 3, 4].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key, Key, Key];
const wage = { to: bob.address, amount: 5n, asset: "POS" };
const wages = { ...wage, once: "wages" };
const proposal = { once: "wages", for: acme.address, parts: [wage] };
const terms = { fee: 2000n, validUntil: BigInt(Date.now() + 3_600_000) };

function payment(once: string, amount = 5n): Body {
  return { ...paymentOrder(genesisHash, acme.address, { ...wage, amount, once }).want, ...terms };
}

function cancellation(once: string): Body {
  return { ...cancellationOrder(genesisHash, acme.address, { once }).want, ...terms };
}

/** An outbox of the caller's own, which holds these transactions. */
async function table(held: Record<string, Body> = {}): Promise<Outbox> {
  const rows = new Map<string, string>();
  for (const [name, tx] of Object.entries(held)) {
    rows.set(name, (await sign(acme, genesisHash, fieldsOf(tx), Infinity)).text);
  }
  return {
    get: (name) => rows.get(name),
    put: (name, signed, replaces) => rows.get(name) === replaces && rows.set(name, signed),
  };
}

async function start(t: TestContext, options?: object): Promise<[FakeChain, Network]> {
  const chain = new FakeChain(t);
  return [chain, await chain.connect(options)];
}

const approved = await signApproval(acme, genesisHash, acme.address, idOf(payment("wages")), Infinity);
const file = new ApprovalFile(genesisHash, payment("wages"), [approved], "wages");
const withNonce = { ...payment("wages"), nonce: 1n };
const failed = { ...withNonce, validUntil: 1n };

const paths: Record<string, (net: Network, t: TestContext) => ReturnType<Network["pay"]>> = {
  "a ticket": (net) => net.pay(acme, wages),
  "a deal": (net) => net.payDeal(acme, proposal),
  "a file": (net) => net.send(file),
  "an outbox of its own": async (net) => net.pay(acme, wages, await table()),
  "a failed ordinary nonce": async (net) => net.pay(acme, wages, await table({ wages: failed })),
  "a new outbox": (net, t) => net.pay(acme, wages, fileOutbox(temporaryDirectory(t))),
};

test("aliases are those of the vectors", () => {
  for (const { name, aliases } of vectors.aliases) assert.deepEqual(aliasesOf(name), aliases, JSON.stringify(name));
  for (const { name, aliases } of vectors.fileAliases) assert.deepEqual(fileAliasesOf(name), aliases, JSON.stringify(name));
});

test("a new name is allowed as in the vectors", () => {
  for (const { name, allowed } of [...vectors.newNames, { name: "\ud800", allowed: false }]) {
    if (allowed) checkNewName(name);
    else assert.throws(() => checkNewName(name), TypeError, JSON.stringify(name));
  }
});

test("a visible name loses Unicode's white space, control characters and byte order marks, and nothing else", () => {
  for (let code = 0; code <= 0xffff; code++) {
    const c = String.fromCharCode(code);
    assert.equal(visibleName(`${c}a${c}`) === "a", /[\p{White_Space}\p{Cc}\ufeff]/u.test(c), `U+${code.toString(16)}`);
  }
});

for (const [path, pay] of Object.entries(paths)) {
  test(`a payment with ${path} is decided by a used alias, also without a balance`, async (t) => {
    const [chain, net] = await start(t);
    chain.balance = 0n;

    chain.final[0] = payment("wages#1");
    const paid = await pay(net, t);
    assert.deepEqual([paid, paid.earlier], [{ id: idOf(payment("wages#1")), height: 1 }, true]);

    chain.final[0] = payment("wages#1", 6n);
    await assert.rejects(pay(net, t), { code: "other_payment" });
    chain.final[0] = cancellation("wages#1");
    await assert.rejects(pay(net, t), { code: "cancelled" });
    assert.deepEqual(chain.sent, []);
  });

  test(`a payment with ${path} waits for itself under an alias`, async (t) => {
    const [chain, net] = await start(t);
    chain.pending = [payment("wages#1")];
    let reads = 0;
    chain.before = (request) => {
      if (request.endsWith(String(payment("wages#1").nonce)) && ++reads === 3) chain.final.push(payment("wages#1"));
    };

    const paid = await pay(net, t);
    assert.deepEqual([paid.id, paid.earlier, chain.sent], [idOf(payment("wages#1")), false, []]);
  });

  test(`a payment with ${path} is unknown while an alias is pending otherwise or unreadable`, async (t) => {
    const [chain, net] = await start(t);
    chain.pending = [payment("wages#1", 6n)];
    await assert.rejects(pay(net, t), { code: "not_known" });

    chain.pending = [];
    chain.before = (request) => assert.ok(!request.endsWith(String(payment("wages#1").nonce)));
    await assert.rejects(pay(net, t), { code: "not_known" });
    assert.deepEqual(chain.sent, []);
  });

  test(`a payment with ${path} says that this call has paid it`, async (t) => {
    const [chain, net] = await start(t);
    assert.equal((await pay(net, t)).earlier, false);
    assert.equal(chain.final.length, 1);
  });
}

test("an alias that disappears from a node's pool is awaited until it expires", async (t) => {
  const [chain, net] = await start(t);
  chain.pending = [payment("wages#1")];
  let reads = 0;
  chain.before = (request) => {
    if (request.endsWith(acme.address) && ++reads === 2) chain.pending = [];
  };
  await assert.rejects(net.payDeal(acme, proposal), { code: "not_known" });
  assert.deepEqual(chain.sent, []);
});

test("an alias does not make a payment fail while its own transaction may become final", async (t) => {
  const [chain, net] = await start(t);
  const outbox = await table({ wages: payment("wages") });
  chain.final.push(cancellation("wages#1"));
  await assert.rejects(net.pay(acme, wages, outbox), { code: "not_known" });
  await assert.rejects(net.cancel(acme, { once: wages.once }, outbox), { code: "not_known" });

  chain.time = Number(terms.validUntil);
  await assert.rejects(net.pay(acme, wages, outbox), { code: "cancelled" });
  assert.equal(chain.sent.length, 0);
  await net.cancel(acme, { once: wages.once }, outbox);
  assert.deepEqual(chain.sent.map(({ nonce, to }) => [nonce, to]), [[payment("wages").nonce, acme.address]]);
});

test("files cancel every ticket that is not used, and first that of a pending alias", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(cancellation("wages#1"), payment("paid#1"));
  chain.pending = [payment("pending#1")];
  const propose = (once: string) => net.proposeCancellations({ once, for: acme.address });

  await assert.rejects(net.proposeCancellation({ once: "wages", for: acme.address }), { code: "cancelled" });
  await assert.rejects(propose("paid"), { code: "already_paid" });
  assert.deepEqual((await propose("pending")).map(({ name }) => name), ["pending#1", "pending"]);

  for (const each of await propose("wages")) await net.send(await net.approve(acme, each));
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [payment("wages").nonce]);
  assert.deepEqual(await propose("wages"), []);
});

test("a name's own ticket decides before its aliases", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(cancellation("wages#1"), payment("wages"));
  assert.equal((await net.pay(acme, wages, await table())).height, 2);
});

test("a cancellation takes every ticket, and first that of a pending alias", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(payment("paid#1"), cancellation("cancelled"));
  chain.pending = [payment("pending#1"), payment("proposed#1")];

  await assert.rejects(net.cancel(acme, { once: "paid" }), { code: "already_paid" });
  for (const once of ["cancelled", "pending", "free"]) await net.cancel(acme, { once });
  const names = ["cancelled#1", "pending#1", "pending", "free", "free#1"];
  const expected = names.map((name) => [payment(name).nonce, name === "pending#1" ? 2200n : 1000n]);
  assert.deepEqual(chain.sent.map(({ nonce, fee }) => [nonce, fee]), expected);

  assert.equal((await net.proposeCancellation({ once: "proposed", for: acme.address })).name, "proposed#1");
  await assert.rejects(net.proposeCancellation({ once: "paid", for: acme.address }), { code: "already_paid" });
});

test("a file whose name is taken is neither proposed nor approved", async (t) => {
  const [chain, net] = await start(t);
  const refused = async (code: string) => {
    await assert.rejects(net.propose(proposal), { code });
    await assert.rejects(net.approve(acme, file), { code });
  };

  chain.pending = [payment("wages#1")];
  await refused("not_known");
  for (const name of ["wages#1", "wages"]) {
    chain.final[0] = payment(name);
    await refused("already_paid");
    chain.final[0] = payment(name, 6n);
    await refused("other_payment");
    chain.final[0] = cancellation(name);
    await refused("cancelled");
  }
});

for (const protocol of [2, 3]) {
  test(`a name with a line end continues the stored payment of the visible name on version ${protocol}`, async (t) => {
    const [chain, net] = await start(t);
    chain.protocol = protocol;
    const outbox = await table({ wages: withNonce });
    const paid = await net.pay(acme, wages, outbox);

    const again = await net.pay(acme, { ...wages, once: "wages\r" }, outbox);
    assert.deepEqual([again, again.earlier], [paid, true]);
    await assert.rejects(net.pay(acme, { ...wages, once: " wages", amount: 6n }, outbox), { code: "other_payment" });
    await assert.rejects(net.cancel(acme, { once: "wages\r" }, outbox), { code: "no_ticket" });
    assert.equal(chain.sent.length, 1);
  });
}

for (const once of ["wages\r", "wages#1"]) {
  test(`the name ${JSON.stringify(once)} is refused only if it is new`, async (t) => {
    const [chain, net] = await start(t);
    await assert.rejects(net.pay(acme, { ...wages, once }), TypeError);
    await assert.rejects(net.propose({ ...proposal, once }), TypeError);
    assert.deepEqual(chain.sent, []);

    const paid = await net.pay(acme, { ...wages, once }, await table({ [once]: failed }));
    assert.equal(chain.final[0]!.nonce, ticketFor(genesisHash, once));
    assert.deepEqual(await net.pay(acme, { ...wages, once }), paid);
  });
}

test("a payment is reported as a run's first deal only if that is signed already", async (t) => {
  const [chain, net] = await start(t);
  const first = { ...wages, once: "wages#1" };
  const { id } = await net.pay(acme, wages);
  await assert.rejects(net.pay(acme, first), /reserved/);
  assert.equal((await net.lookup(acme.address, "wages#1")).status, "unused");

  assert.equal((await net.pay(acme, first, await table({ "wages#1": payment("wages#1") }))).id, id);
  assert.equal((await net.send(new ApprovalFile(genesisHash, payment("wages#1"), [], "wages#1"))).id, id);
  assert.equal(chain.sent.length, 1);
});

test("a transfer to oneself never takes a ticket, which would cancel the name", async (t) => {
  const [chain, net] = await start(t);
  const own = { ...wages, to: acme.address };
  chain.pending = [payment("wages")];
  await assert.rejects(net.pay(acme, own), /`to` is the paying account/);
  await assert.rejects(net.pay(acme, own, await table({ wages: { ...failed, to: acme.address } })), /`to` is the paying account/);
  assert.deepEqual(chain.sent, []);

  await net.pay(acme, own, await table({ wages: { ...withNonce, to: acme.address } }));
});

test("a conflict says what differs, with both values", async (t) => {
  const [, net] = await start(t);
  const invoice = { once: "invoice", to: bob.address, asset: euro, amount: 1250n, memo: "17" };
  await net.pay(acme, invoice);

  const changes: [object, string][] = [
    [{ to: carol.address }, `its payee is ${bob.address}, not ${carol.address}`],
    [{ amount: 1300n, memo: "" }, `its amount is 12.50 ${euro}, not 13.00 ${euro}; its memo is "17", not ""`],
    [{ asset: "POS" }, `its asset is ${euro}, not POS; its amount is 12.50 ${euro}, not 0.001250 POS`],
  ];
  for (const [change, text] of changes) {
    const message = new RegExp(`: ${text}; transaction`);
    await assert.rejects(net.pay(acme, { ...invoice, ...change }), { code: "other_payment", message });
  }
  const { once, ...part } = invoice;
  await assert.rejects(net.payDeal(acme, { once, memo: part.memo, parts: [part, wage] }), /number of payments is 1, not 2; transaction/);
  await assert.rejects(net.cancel(acme, { once }), { code: "already_paid", message: /"invoice" is paid/ });
});

test("programs with separate new outboxes pay once, at the usual fee", async (t) => {
  const [chain, net] = await start(t);
  const pay = () => net.pay(acme, wages, fileOutbox(join(temporaryDirectory(t), "outbox")));
  assert.deepEqual(await pay(), await pay());
  assert.deepEqual(chain.sent.map(({ nonce, fee }) => [nonce, fee]), [[payment("wages").nonce, 1000n]]);
});

test("every outbox gets tickets, and stores nothing but the payment", async (t) => {
  const [chain, net] = await start(t);
  const directory = temporaryDirectory(t);
  await net.pay(acme, { ...wages, ticket: false }, fileOutbox(directory));
  await net.pay(acme, { ...wage, once: "rent" }, await table());

  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [payment("wages").nonce, payment("rent").nonce]);
  assert.deepEqual(readdirSync(directory), ["wages.json"]);
});

test("a stored nonce gets its ticket only when it has failed", async (t) => {
  const [chain, net] = await start(t);
  const pay = async () => net.pay(acme, wages, await table({ wages: withNonce }));

  chain.before = (path) => assert.ok(!path.startsWith("/transactions"));
  await assert.rejects(pay(), { code: "not_known", message: /not signed again until it expires/ });
  chain.before = () => {};
  chain.final[0] = { ...withNonce, validUntil: 1n << 50n };
  await assert.rejects(pay(), { code: "not_known", message: /equal payment/ });
  chain.final[0] = { ...cancellation("wages"), nonce: 1n };
  await assert.rejects(pay(), { code: "cancelled" });
  assert.equal(chain.sent.length, 0);

  chain.final[0] = { ...withNonce, amount: 6n };
  await pay();
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [payment("wages").nonce]);
});

test("an equal payment that takes a stored nonce just after its expiry is not paid again", async (t) => {
  const [chain, net] = await start(t);
  chain.before = (path) => {
    if (path.endsWith(acme.address)) chain.final[0] = withNonce;
  };
  await assert.rejects(net.pay(acme, wages, await table({ wages: failed })), { code: "not_known" });
  assert.deepEqual(chain.sent, []);
});

test("no other path passes a stored nonce by", async (t) => {
  const [chain, net] = await start(t, { outbox: await table({ wages: withNonce }) });
  await assert.rejects(net.payDeal(acme, { ...proposal, parts: [wage, wage] }), { code: "other_payment" });
  for (const call of [() => net.cancel(acme, { once: wages.once }), () => net.propose(proposal), () => net.approve(acme, file), () => net.send(file)]) {
    await assert.rejects(call, { code: "no_ticket" });
  }
  assert.deepEqual(chain.sent, []);
});

test("a new name is refused before protocol version 3, with the remedy", async (t) => {
  const [chain, net] = await start(t);
  Object.assign(chain, { protocol: 2, emptyBlocks: 1 });
  await assert.rejects(net.pay(acme, wages, await table()), { code: "unknown_kind", message: /--upgrade 3@/ });
  assert.deepEqual(chain.sent, []);
});

test("a payment waits for block 1, unless the chain makes no empty blocks", async (t) => {
  const [chain, net] = await start(t, { timeout: 60_000 });
  chain.protocol = 2;
  await assert.rejects(net.pay(acme, wages), { code: "unavailable" });
  chain.maxIdleMs = 0;
  await assert.rejects((await chain.connect()).pay(acme, wages), { code: "unknown_kind", message: /no empty blocks/ });

  let requests = 0;
  chain.before = () => {
    if (++requests === 3) chain.protocol = 3;
  };
  await net.pay(acme, wages);
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [payment("wages").nonce]);
});

test("a new name is unknown if no node answers", async (t) => {
  const [chain, net] = await start(t);
  chain.before = () => assert.fail();
  await assert.rejects(net.pay(acme, wages, fileOutbox(temporaryDirectory(t))), { code: "not_known" });
});

test("named approval files are read and written as in the vectors", () => {
  for (const { name, text, version1 } of vectors.namedApprovalFiles) {
    for (const form of [text, version1, JSON.stringify(ApprovalFile.parse(text))]) {
      const parsed = ApprovalFile.parse(form);
      assert.deepEqual([parsed.name, String(parsed)], [name, text]);
    }

    const edited = [version1.replace("{ ", "{\t"), version1.replace("\t", " "), version1.replaceAll("\t", "  ")];
    for (const other of [...edited, text.replace(/"name".*/, "")]) assert.equal(ApprovalFile.parse(other).name, undefined);
    assert.throws(() => ApprovalFile.parse(text.replace("{", '{"name": "a",')), /repeated/);
  }
});

test("a file keeps any name, but none that is too long", async (t) => {
  const written = (name: string) => ApprovalFile.parse(String(new ApprovalFile(genesisHash, payment(name), [], name))).name;
  for (const name of ["\ufeffwages", 'a": \\', "ü".repeat(512)]) assert.equal(written(name), name);
  assert.equal(written("ü".repeat(513)), undefined);

  const [, net] = await start(t);
  await assert.rejects(net.propose({ ...proposal, once: "ü".repeat(513) }), /more than 1 KiB/);
});

test("a file that has lost its name needs it until its ticket is used", async (t) => {
  const [chain, net] = await start(t);
  const nameless = new ApprovalFile(genesisHash, file.tx, file.approvals);
  await assert.rejects(net.approve(acme, nameless), { code: "no_name" });
  await assert.rejects(net.send(nameless), { code: "no_name" });
  await assert.rejects(net.send(nameless, { once: "rent" }), { code: "other_payment" });
  assert.deepEqual(chain.sent, []);

  assert.equal((await net.approve(acme, nameless, { once: "wages" })).name, "wages");
  assert.deepEqual(await net.send(nameless, { once: "wages" }), await net.send(nameless));
});

test("the other party of an exchange needs no name", async (t) => {
  const [, net] = await start(t);
  const parts = [wage, { ...wage, from: bob.address, to: acme.address }];
  const { tx, approvals } = await net.approve(acme, await net.propose({ ...proposal, parts }));
  await net.send(await net.approve(bob, new ApprovalFile(genesisHash, tx, approvals)));
});

test("copies of a file are merged without a spare approval", async (t) => {
  const [chain, net] = await start(t);
  chain.keys.set(acme.address, [bob.address, carol.address, dan.address]);
  const proposed = await net.propose(proposal);
  const copies = await Promise.all([bob, bob, carol, dan].map((key) => net.approve(key, proposed, { for: acme.address })));

  const merged = await net.merge([new ApprovalFile(genesisHash, proposed.tx, []), ...copies]);
  assert.equal(String(merged), String(await net.approve(carol, copies[0]!, { for: acme.address })));
  assert.deepEqual([merged.name, await net.missing(merged)], ["wages", []]);
  await assert.rejects(net.merge([proposed, file]), /different transactions/);
  await assert.rejects(net.merge([]), TypeError);
});

test("a lookup says what has become of a name", async (t) => {
  const [chain, net] = await start(t);
  const lookup = (name: string) => net.lookup(acme.address, name);
  chain.final.push(payment("wages#1"), cancellation("rent"), cancellation("wages"));
  chain.pending = [payment("tax")];

  assert.deepEqual(await lookup("wages"), { status: "paid", name: "wages#1", id: idOf(payment("wages#1")), height: 1 });
  const id = idOf(cancellation("rent"));
  assert.deepEqual(await lookup("rent "), { status: "cancelled", name: "rent", id, height: 2 });
  assert.deepEqual(await lookup("tax"), { status: "pending", name: "tax", id: idOf(payment("tax")) });
  assert.deepEqual(await lookup("other"), { status: "unused" });

  chain.protocol = 2;
  assert.equal((await lookup("other")).status, "unknown");
  chain.protocol = 3;
  chain.before = (request) => assert.ok(!request.includes("tickets"));
  assert.equal((await lookup("other")).status, "unknown");
});

test("a run is paid only when a deal that is not full has ended it", async (t) => {
  const [chain, net] = await start(t);
  const status = async (name = "wages") => (await net.lookup(acme.address, name)).status;
  const deal = (once: string, rows: number): Body => {
    return { ...dealOrder(genesisHash, acme.address, { once, parts: Array(rows).fill(wage) }).want, ...terms };
  };

  chain.final.push(deal("wages#1", 100), deal("wages#2", 100), deal("rent", 100));
  assert.deepEqual([await status(), await status("wages "), await status("rent")], ["partly paid", "partly paid", "paid"]);
  chain.pending = [deal("wages#3", 30)];
  assert.equal(await status(), "partly paid");
  chain.final[3] = cancellation("wages#3");
  assert.equal(await status(), "partly paid");
  chain.final[3] = deal("wages#3", 30);
  assert.equal(await status(), "paid");
});

test("a lookup prefers a pending payment to a cancellation", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(cancellation("wages"));
  chain.pending = [payment("wages#1")];
  for (const name of ["wages", "wages "]) assert.equal((await net.lookup(acme.address, name)).status, "pending");
});

/** Leaves the payment of wages with an unknown outcome. No node shows it. */
async function leaveInFlight(chain: FakeChain, net: Network): Promise<void> {
  chain.stall = () => ({});
  await assert.rejects(net.pay(acme, wages), { code: "not_known" });
  chain.stall = undefined;
}

test("a name with an unknown outcome is pending until its transaction expires", async (t) => {
  const [chain, net] = await start(t);
  await leaveInFlight(chain, net);
  assert.equal((await net.lookup(acme.address, "wages")).status, "pending");
  assert.equal((await net.lookup(bob.address, "wages")).status, "unused");

  chain.time += 24 * 3_600_000;
  assert.deepEqual(await net.lookup(acme.address, "wages"), { status: "unused" });
});

test("a stored payment is pending after a call that could not read its ticket", async (t) => {
  const [chain, net] = await start(t);
  const outbox = await table({ wages: payment("wages") });
  chain.before = (request) => assert.ok(!request.includes("tickets"));
  await assert.rejects(net.pay(acme, wages, outbox), { code: "not_known" });

  chain.before = () => {};
  assert.deepEqual(await net.lookup(acme.address, "wages"), { status: "pending", name: "wages", id: idOf(payment("wages")) });
});

test("cancelling a name with white space stops both spellings", async (t) => {
  const [chain, net] = await start(t);
  assert.equal((await net.proposeCancellation({ once: "wages\r", for: acme.address })).name, "wages");

  await net.cancel(acme, { once: "wages " });
  await net.cancel(acme, { once: "rent\r" }, await table({ rent: payment("rent") }));
  for (const once of ["wages", "wages ", "rent", "rent\r"]) {
    await assert.rejects(net.pay(acme, { ...wage, once }), { code: "cancelled" });
  }
  assert.equal(chain.sent.length, 8); // each spelling, and its first deal
});

test("a name that is stored or pending is cancelled as written", async (t) => {
  const [chain, net] = await start(t);
  const outbox = await table({ "stored ": payment("stored ") });
  chain.pending = [payment("pending ")];

  for (const once of ["stored ", "pending "]) {
    const name = { once, for: acme.address, outbox };
    assert.equal((await net.proposeCancellation(name)).name, once);
    await net.cancel(acme, name);
  }
  const names = ["stored", "pending"].flatMap((name) => [`${name} `, `${name} #1`, name, `${name}#1`]);
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), names.map((name) => payment(name).nonce));
});
