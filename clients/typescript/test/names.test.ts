import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test, type TestContext } from "node:test";

import { nameIn } from "../dist/file-name.js";
import { ApprovalFile, Key, type Network, type Outbox } from "../dist/index.js";
import { aliasesOf, visibleName } from "../dist/names.js";
import { fileOutbox } from "../dist/node/index.js";
import { cancellationOrder, paymentOrder } from "../dist/order.js";
import { sign, signApproval } from "../dist/signed.js";
import { isTicket, ticketFor } from "../dist/ticket.js";
import { type Body, fieldsOf, idOf } from "../dist/transaction.js";
import { temporaryDirectory } from "./directory.js";
import { FakeChain, genesisHash } from "./fake-chain.js";

const vectors = JSON.parse(readFileSync(new URL("../../vectors.json", import.meta.url), "utf8"));
const [acme, bob, carol, dan] = [1, 2, 3, 4].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key, Key, Key];
const wage = { to: bob.address, amount: 5n };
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
const failed = { ...payment("wages"), nonce: 1n, validUntil: 1n };

const paths: Record<string, (net: Network, t: TestContext) => ReturnType<Network["pay"]>> = {
  "a ticket": (net) => net.pay(acme, { ...wages, ticket: true }),
  "a deal": (net) => net.payDeal(acme, proposal),
  "a file": (net) => net.send(file),
  "an ordinary nonce": async (net) => net.pay(acme, wages, await table()),
  "a failed ordinary nonce": async (net) => net.pay(acme, wages, await table({ wages: failed })),
  "a new outbox": (net, t) => net.pay(acme, wages, fileOutbox(temporaryDirectory(t))),
};

test("aliases are those of the vectors", () => {
  for (const { name, aliases } of vectors.aliases) assert.deepEqual(aliasesOf(name), aliases, JSON.stringify(name));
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
  await assert.rejects(net.cancel(acme, wages, outbox), { code: "not_known" });

  chain.time = Number(terms.validUntil);
  await assert.rejects(net.pay(acme, wages, outbox), { code: "cancelled" });
  assert.equal(chain.sent.length, 0);
  await net.cancel(acme, wages, outbox);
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
  for (const once of ["cancelled#1", "pending", "free"]) await net.cancel(acme, { once });
  const names = ["cancelled#1", "cancelled#1#1", "pending#1", "pending", "free", "free#1"];
  const expected = names.map((name) => [payment(name).nonce, name === "pending#1" ? 2200n : 1000n]);
  assert.deepEqual(chain.sent.map(({ nonce, fee }) => [nonce, fee]), expected);

  assert.equal((await net.proposeCancellation({ once: "proposed", for: acme.address })).name, "proposed#1");
  await assert.rejects(net.proposeCancellation({ once: "paid", for: acme.address }), { code: "already_paid" });
});

test("a file whose alias is taken is neither proposed nor approved", async (t) => {
  const [chain, net] = await start(t);
  const refused = async (code: string) => {
    await assert.rejects(net.propose(proposal), { code });
    await assert.rejects(net.approve(acme, file), { code });
  };

  chain.pending = [payment("wages#1")];
  await refused("not_known");
  chain.final[0] = payment("wages#1");
  await refused("already_paid");
  chain.final[0] = payment("wages#1", 6n);
  await refused("other_payment");
  chain.final[0] = cancellation("wages#1");
  await refused("cancelled");

  chain.final[0] = payment("wages");
  chain.pending = [];
  assert.equal((await net.approve(acme, await net.propose(proposal))).name, "wages");
});

for (const protocol of [2, 3]) {
  test(`a name with a line end continues the stored payment of the visible name on version ${protocol}`, async (t) => {
    const [chain, net] = await start(t);
    chain.protocol = protocol;
    const outbox = await table();
    const paid = await net.pay(acme, wages, outbox);

    for (const ticket of [false, true]) {
      const again = await net.pay(acme, { ...wages, once: "wages\r", ticket }, outbox);
      assert.deepEqual([again, again.earlier], [paid, true]);
    }
    await assert.rejects(net.pay(acme, { ...wages, once: " wages", amount: 6n }, outbox), { code: "other_payment" });
    await assert.rejects(net.cancel(acme, { once: "wages\r" }, outbox), { code: "no_ticket" });
    assert.equal(chain.sent.length, 1);
  });
}

test("a name is never trimmed", async (t) => {
  const [chain, net] = await start(t);
  await net.pay(acme, { ...wages, once: "wages\r", ticket: true });
  assert.equal(chain.sent[0]!.nonce, ticketFor(genesisHash, "wages\r"));
});

test("programs with separate new outboxes pay once, at the usual fee", async (t) => {
  const [chain, net] = await start(t);
  const pay = () => net.pay(acme, wages, fileOutbox(join(temporaryDirectory(t), "outbox")));
  assert.deepEqual(await pay(), await pay());
  assert.deepEqual(chain.sent.map(({ nonce, fee }) => [nonce, fee]), [[payment("wages").nonce, 1000n]]);
});

test("only a new directory, or an outbox that says so, implies tickets", async (t) => {
  const [chain, net] = await start(t);
  const [volume, old] = [temporaryDirectory(t), temporaryDirectory(t)];
  mkdirSync(join(volume, "lost+found"));
  writeFileSync(join(volume, ".keep"), "");
  await fileOutbox(old).put("earlier", "value");

  await net.payDeal(acme, proposal, fileOutbox(volume));
  const optedIn = { ...(await table()), impliesTickets: () => true };
  const outboxes = [fileOutbox(volume), fileOutbox(old), await table(), optedIn];
  for (const [i, outbox] of outboxes.entries()) await net.pay(acme, { ...wage, once: `order-${i}` }, outbox);
  await net.pay(acme, { once: "to itself", to: acme.address, amount: 1n }, fileOutbox(volume));

  assert.deepEqual(chain.sent.map(({ nonce }) => isTicket(nonce)), [true, true, false, false, true, false]);
  assert.ok(!existsSync(join(old, ".tickets")));
});

test("on version 2 a new outbox is marked, no ticket is read, and the name keeps its nonce", async (t) => {
  const [chain, net] = await start(t);
  const directory = temporaryDirectory(t);
  chain.protocol = 2;
  const paid = await net.pay(acme, wages, fileOutbox(directory));
  assert.equal(readFileSync(join(directory, ".tickets"), "utf8"), "");
  const asked = chain.requests.map((path) => path.split("/")[1]);
  assert.deepEqual(asked, ["genesis", "accounts", "transactions", "transactions"]);

  chain.protocol = 3;
  const again = await (await chain.connect()).pay(acme, wages, fileOutbox(directory));
  assert.deepEqual([again, again.earlier, chain.sent.length], [paid, true, 1]);
});

test("a new name is refused if no node answers and no ticket was asked for", async (t) => {
  const [chain, net] = await start(t);
  chain.before = () => assert.fail();
  await assert.rejects(net.pay(acme, wages, fileOutbox(temporaryDirectory(t))), { code: "unauthorized" });
});

test("named approval files are read and written as in the vectors", () => {
  for (const { name, text } of vectors.namedApprovalFiles) {
    const parsed = ApprovalFile.parse(text);
    assert.deepEqual([parsed.name, String(parsed)], [name, text]);

    const edited = [text.replace("{ ", "{\t"), text.replace("\t", " "), text.replaceAll("\t", "  ")];
    for (const other of [...edited, JSON.stringify(parsed)]) assert.equal(ApprovalFile.parse(other).name, undefined);
  }
});

test("a file keeps a byte order mark in its name, and omits a name that is too long", () => {
  const written = (name: string) => nameIn(String(new ApprovalFile(genesisHash, payment(name), [], name)));
  for (const name of ["\ufeffwages", "ü".repeat(512)]) assert.equal(written(name), name);
  assert.equal(written("ü".repeat(513)), undefined);
});

test("copies of a file are merged without a spare approval", async (t) => {
  const [chain, net] = await start(t);
  chain.keys.set(acme.address, [bob.address, carol.address, dan.address]);
  const proposed = await net.propose(proposal);
  const copies = await Promise.all([bob, bob, carol, dan].map((key) => net.approve(key, proposed, proposal)));

  const merged = await net.merge([ApprovalFile.parse(JSON.stringify(proposed)), ...copies]);
  assert.equal(String(merged), String(await net.approve(carol, copies[0]!, proposal)));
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

test("a lookup prefers a pending payment to a cancellation", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(cancellation("wages"));
  chain.pending = [payment("wages#1")];
  for (const name of ["wages", "wages "]) assert.equal((await net.lookup(acme.address, name)).status, "pending");
});

/** Leaves the payment of wages with an unknown outcome. No node shows it. */
async function leaveInFlight(chain: FakeChain, net: Network): Promise<void> {
  chain.stall = () => ({});
  await assert.rejects(net.pay(acme, { ...wages, ticket: true }), { code: "not_known" });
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
  await assert.rejects(net.pay(acme, { ...wages, ticket: true }, outbox), { code: "not_known" });

  chain.before = () => {};
  assert.deepEqual(await net.lookup(acme.address, "wages"), { status: "pending", name: "wages", id: idOf(payment("wages")) });
});

test("a name with an unknown outcome keeps its ticket in an outbox that implies none", async (t) => {
  const [chain, net] = await start(t);
  await leaveInFlight(chain, net);
  await net.pay(acme, wages, await table());
  assert.deepEqual(chain.final.map(({ nonce }) => nonce), [payment("wages").nonce]);
});

test("cancelling a name with white space stops both spellings", async (t) => {
  const [chain, net] = await start(t);
  assert.equal((await net.proposeCancellation({ once: "wages\r", for: acme.address })).name, "wages");

  await net.cancel(acme, { once: "wages " });
  await net.cancel(acme, { once: "rent\r" }, await table({ rent: payment("rent") }));
  for (const once of ["wages", "wages ", "rent", "rent\r"]) {
    await assert.rejects(net.pay(acme, { ...wage, once, ticket: true }), { code: "cancelled" });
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
