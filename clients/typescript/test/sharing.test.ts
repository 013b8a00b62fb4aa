import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { connect, Key, type Outbox, type PosnetError, type Signer } from "../dist/index.js";
import { paymentOrder } from "../dist/order.js";
import { ticketFor } from "../dist/ticket.js";
import { type Body, idOf } from "../dist/transaction.js";
import { euro, genesisHash } from "./fake-chain.ts";
import { FakeClock, settle } from "./fake-clock.ts";
import { answer, type Behaviour, edited, failing, frozen, page, refusing, SharingChain, waiting } from "./sharing-chain.ts";

const [acme, bob] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
const wage = { to: bob.address, amount: 5n, asset: "POS" };
const noFunds = refusing(422, "insufficient_balance");
const refused = { status: "refused", code: "insufficient_balance" };
const pending = { status: "pending" };
/** The statuses of a proxy that does not pass a route on. */
const pages = [200, 301, 403, 404, 405, 413, 414, 501];

async function start(t: TestContext, { nodes = ["one"], timeout = 60_000 } = {}) {
  const clock = new FakeClock(t);
  const chain = new SharingChain(t);
  const net = await connect(nodes.map((node) => `http://${node}`), { timeout, token: "" });

  /** Gives "paid", or the code of the error. */
  const pay = (once: string, fields = {}, outbox?: Outbox, signer: Signer = acme) =>
    net.pay(signer, { ...wage, once, ...fields }, outbox).then(() => "paid", (error: PosnetError) => error.code);
  const payAll = (names: Iterable<string>, fields = {}, outbox?: Outbox) =>
    clock.finish(Promise.all([...names].map((name) => pay(name, fields, outbox))));

  return { clock, chain, net, pay, payAll };
}

function numbered(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `order-${i}`);
}

function isNamed(name: string, tx: Body): boolean {
  return tx.nonce === ticketFor(genesisHash, name);
}

function payment(once: string, amount = 5n): Body {
  return { ...paymentOrder(genesisHash, acme.address, { ...wage, once, amount }).want, fee: 1000n, validUntil: 1n << 50n };
}

function table(): Outbox {
  return { get: async () => undefined };
}

test("100 payments of an asset take three requests and wait for no timer", async (t) => {
  const { clock, chain, net } = await start(t);
  const paid = await clock.finish(Promise.all(numbered(100).map((once) => net.pay(acme, { ...wage, once, asset: euro }))));

  assert.deepEqual(paid, chain.final.map((tx, i) => ({ id: idOf(tx), height: i + 1 })));
  assert.ok(paid.every(({ earlier }) => earlier === false));
  assert.deepEqual(chain.counts(), { sharedRead: 1, asset: 1, sharedSubmission: 1 });
  assert.equal(String(chain.to("sharedSubmission")[0]!.query), "wait=final&timeout=2000ms");
  assert.deepEqual([clock.elapsed, clock.timers.size], [0, 0]);
});

test("for ten minutes after a read, a lone payment takes one request and no timer", async (t) => {
  const { clock, chain, payAll } = await start(t);
  assert.deepEqual(await payAll("a"), ["paid"]);
  assert.deepEqual([chain.counts(), clock.elapsed], [{ sharedRead: 1, submission: 1 }, 0]);

  await clock.advance(599_999);
  await payAll("b", {}, table());
  assert.deepEqual([chain.counts(), clock.elapsed], [{ sharedRead: 1, submission: 2 }, 599_999]);

  await clock.advance(1);
  await payAll("c");
  assert.deepEqual(chain.counts(), { sharedRead: 2, submission: 3 });
});

test("many repeated payments share their submission and their read", async (t) => {
  const { chain, payAll } = await start(t);
  await payAll(numbered(100));
  chain.seen.length = 0;

  assert.deepEqual(new Set(await payAll(numbered(100))), new Set(["paid"]));
  assert.deepEqual(chain.counts(), { sharedSubmission: 1, sharedRead: 1 });
});

test("if no read confirms that a batch has found a ticket used, the transaction is sent alone", async (t) => {
  const { chain, payAll } = await start(t);
  chain.outcome = () => ({ status: "refused", code: "bad_nonce" });
  assert.deepEqual(await payAll("ab"), ["paid", "paid"]);
  assert.deepEqual(chain.counts(), { sharedRead: 2, sharedSubmission: 1, submission: 2 });
});

test("only a refusal with X-Losses proves that nothing was accepted", async (t) => {
  const { chain, payAll } = await start(t);
  chain.behaviours.submission = noFunds;
  assert.deepEqual(await payAll("a"), ["insufficient_balance"]);

  chain.behaviours.submission = async (honest, request) => {
    const response = await noFunds(honest, request);
    response.headers.delete("X-Losses");
    return response;
  };
  assert.deepEqual(await payAll("b"), ["not_known"]);
});

test("payments with an outbox share their requests too", async (t) => {
  const { chain, payAll } = await start(t);
  assert.deepEqual(new Set(await payAll(numbered(100), {}, table())), new Set(["paid"]));
  assert.deepEqual(chain.counts(), { sharedRead: 1, sharedSubmission: 1 });
});

test("deals, files and cancellations share requests", async (t) => {
  const { clock, chain, net } = await start(t);
  const parts = [wage, wage];
  const file = await net.approve(acme, await net.propose({ once: "file", for: acme.address, parts }));
  chain.seen.length = 0;

  await clock.finish(Promise.all([net.payDeal(acme, { once: "deal", parts }), net.payDeal(acme, { once: "other", parts })]));
  assert.deepEqual(chain.counts(), { sharedSubmission: 1 });

  await clock.finish(Promise.all([net.send(file), net.send(file)]));
  assert.deepEqual(chain.counts(), { sharedRead: 1, sharedSubmission: 2 });

  chain.seen.length = 0;
  await clock.finish(Promise.all(["a", "b"].map((once) => net.cancel(acme, { once }))));
  assert.deepEqual(chain.counts(), { sharedRead: 2, sharedSubmission: 1 });
});

test("no shared request has more than 256 tickets or 512 KiB", async (t) => {
  const { clock, chain, net, payAll } = await start(t);
  await payAll(numbered(130));
  assert.deepEqual(chain.to("sharedRead").map(({ query }) => query.get("tickets")!.split(",").length), [256, 4]);

  const parts = Array.from({ length: 100 }, () => ({ ...wage, memo: "m".repeat(40) }));
  await clock.finish(Promise.all(numbered(26).map((name) => net.payDeal(acme, { once: `deal-${name}`, parts }))));
  const sizes = chain.to("sharedSubmission").map(({ body }) => body.length);
  assert.ok(Math.max(...sizes) > 480 << 10 && Math.max(...sizes) <= 512 << 10, String(sizes));
});

test("a call reads a ticket alone that the shared answer does not show", async (t) => {
  const { chain, payAll } = await start(t);
  chain.final.push(payment("own"));
  chain.behaviours.sharedRead = edited((json) => delete json.records);

  assert.deepEqual(await payAll(["own", "a", "b"]), ["paid", "paid", "paid"]);
  assert.deepEqual([chain.counts(), chain.final.length], [{ sharedRead: 1, ticket: 1, sharedSubmission: 1 }, 3]);
});

test("records decide without another request", async (t) => {
  const { chain, payAll } = await start(t);
  chain.final.push(payment("own"), payment("other", 6n));

  assert.deepEqual(await payAll(["own", "other"]), ["paid", "other_payment"]);
  assert.deepEqual(chain.counts(), { sharedRead: 1 });
});

for (const [fault, behaviour] of Object.entries({
  "is of another account": edited((json) => (json.account.address = bob.address)),
  "is of protocol version 2": edited((json) => (json.account.protocol = 2)),
  "is from the past": edited((json) => (json.account.height = 0)),
  "has no tickets": edited((json) => delete json.unused),
  "is lost": failing("read"),
})) {
  test(`a shared read that ${fault} is not repeated, and each call reads by itself`, async (t) => {
    const { clock, chain, payAll } = await start(t);
    await payAll(["first"]);
    await clock.advance(600_000);
    chain.seen.length = 0;
    chain.behaviours.sharedRead = behaviour;

    assert.deepEqual(await payAll("ab"), ["paid", "paid"]);
    assert.deepEqual([chain.counts().sharedRead, chain.counts().account], [1, 2]);
  });
}

test("a transaction that a shared request refuses is sent alone, and affects no other", async (t) => {
  const { chain, payAll } = await start(t);
  chain.outcome = (tx) => (isNamed("b", tx) ? refused : undefined);
  chain.behaviours.submission = noFunds;

  assert.deepEqual(await payAll("abc"), ["paid", "insufficient_balance", "paid"]);
  assert.deepEqual([chain.counts().sharedSubmission, chain.counts().submission], [1, 1]);
});

const everyOutcome = (fields: object) =>
  edited((json) => (json.outcomes = json.outcomes.map((outcome: object) => ({ ...outcome, ...fields }))));

const failures: [string, Behaviour, string][] = [
  ["a failed connection attempt", failing("connect"), "insufficient_balance"],
  ["a node's not_found", refusing(404, "not_found"), "insufficient_balance"],
  ["a node's method_not_allowed", refusing(405, "method_not_allowed"), "insufficient_balance"],
  ["a lost answer", failing("read"), "not_known"],
  ["a timeout", frozen, "not_known"],
  ["a proxy's 404", page(404), "not_known"],
  ["an internal error", refusing(500, "internal"), "not_known"],
  ["too few outcomes", edited((json) => json.outcomes.pop()), "not_known"],
  ["an unknown status", everyOutcome({ status: "later" }), "not_known"],
  ["a refusal without an ID", everyOutcome({ id: undefined }), "not_known"],
  ["a final outcome with another ID", everyOutcome({ id: genesisHash, status: "final", height: 1 }), "not_known"],
  ["a final outcome without a height", everyOutcome({ status: "final", height: 0 }), "not_known"],
];

for (const [failure, behaviour, code] of failures) {
  test(`after ${failure} in a shared submission, a refusal of each transaction gives ${code}`, async (t) => {
    const { chain, payAll } = await start(t);
    chain.outcome = () => refused;
    chain.behaviours = { sharedSubmission: behaviour, submission: noFunds };

    assert.deepEqual(await payAll("ab"), [code, code]);
    assert.deepEqual([chain.counts().sharedSubmission, chain.counts().submission], [1, 2]);
  });
}

for (const [busy, behaviour, code] of [
  ["rate_limited", refusing(429, "rate_limited"), "insufficient_balance"],
  ["a proxy's 503", page(503), "not_known"],
] as const) {
  test(`after half of their time with ${busy}, the calls continue alone, and a refusal gives ${code}`, async (t) => {
    const { clock, chain, payAll } = await start(t, { timeout: 20_000 });
    chain.behaviours = { sharedSubmission: behaviour, submission: noFunds };

    assert.deepEqual(await payAll("ab"), [code, code]);
    assert.deepEqual([chain.counts().submission, clock.elapsed >= 10_000], [2, true]);
  });
}

test("a 429 pauses all calls, and those that arrive meanwhile form one group", async (t) => {
  const { clock, chain, pay } = await start(t);
  const busy = () => new Response("<html></html>", { status: 429, headers: { "Retry-After": "5" } });
  chain.behaviours.sharedRead = async (honest) => (clock.elapsed === 0 ? busy() : clock.after(5).then(honest));

  const calls = [pay("a"), pay("b")];
  for (const name of numbered(40)) {
    await clock.advance(100);
    calls.push(pay(name));
  }
  await clock.advance(999);
  assert.deepEqual(chain.counts(), { sharedRead: 1 });

  assert.deepEqual(new Set(await clock.finish(Promise.all(calls))), new Set(["paid"]));
  assert.ok(chain.to("sharedRead").length <= 4, JSON.stringify(chain.counts()));
});

test("calls that queue at a hanging node continue at the next", async (t) => {
  const { clock, chain, net } = await start(t, { nodes: ["one", "two"] });
  chain.behaviours.account = (honest, request) => (request.node === "one" ? frozen(honest, request) : honest());
  const reads = Promise.all(numbered(150).map(() => net.account(acme.address)));
  await settle();
  assert.equal(chain.counts().account, 64);

  await clock.finish(reads);
  assert.ok(clock.elapsed <= 6_000 && clock.timers.size === 0, String(clock.elapsed));
});

test("a refusal proves nothing if the node before it has timed out", async (t) => {
  const { chain, payAll } = await start(t, { nodes: ["one", "two"] });
  chain.outcome = () => refused;
  chain.behaviours.submission = noFunds;
  chain.behaviours.sharedSubmission = (honest, request) => (request.node === "one" ? frozen(honest, request) : honest());

  assert.deepEqual(await payAll("ab"), ["not_known", "not_known"]);
  assert.deepEqual(chain.to("sharedSubmission").map(({ node }) => node), ["one", "two"]);
});

test("a refusal proves nothing after a shared answer was pending", async (t) => {
  const { chain, payAll } = await start(t);
  chain.outcome = () => (chain.to("sharedSubmission").length === 1 ? pending : refused);
  chain.behaviours = { sharedSubmission: waiting, submission: noFunds };
  assert.deepEqual(await payAll("ab"), ["not_known", "not_known"]);
});

for (const [lack, behaviour] of Object.entries({
  "a node without the route": refusing(404, "not_found"),
  "a refused parameter": refusing(400, "bad_parameter"),
  ...Object.fromEntries(pages.map((status) => [`a proxy's ${status}`, page(status)])),
})) {
  test(`after ${lack}, nothing is shared for a minute`, async (t) => {
    const { clock, chain, payAll } = await start(t);
    chain.behaviours.sharedRead = behaviour;
    assert.deepEqual(await payAll("ab"), ["paid", "paid"]);

    chain.behaviours = {};
    await clock.advance(59_000);
    await payAll("cd");
    assert.deepEqual([chain.counts().sharedRead, chain.counts().sharedSubmission], [1, undefined]);

    await clock.advance(1_000);
    await payAll("ef");
    assert.deepEqual([chain.counts().sharedRead, chain.counts().sharedSubmission], [1, 1]);
  });
}

for (const status of pages) {
  test(`after a proxy's ${status} for a shared submission, each payment is sent alone`, async (t) => {
    const { chain, payAll } = await start(t);
    chain.behaviours.sharedSubmission = page(status);

    assert.deepEqual([...(await payAll("ab")), ...(await payAll("cd"))], ["paid", "paid", "paid", "paid"]);
    assert.deepEqual([chain.counts().sharedSubmission, chain.final.length], [1, 4]);
  });
}

test("a call whose time ends in the queue does not hide from the others that a node has accepted theirs", async (t) => {
  const { clock, chain, pay } = await start(t, { nodes: ["one", "two"], timeout: 3_000 });
  const unsynced: Behaviour = async (honest) => {
    const response = await honest();
    response.headers.set("X-Node-Synced", "false");
    return response;
  };
  chain.outcome = () => (chain.to("sharedSubmission").length === 1 ? pending : refused);
  chain.behaviours.sharedSubmission = (honest, request) => (request.node === "one" ? unsynced(honest, request) : honest());
  chain.behaviours.submission = (honest, request) => (clock.elapsed < 3_000 ? frozen : noFunds)(honest, request);

  const signer: Signer = { address: acme.address, sign: (message) => clock.after(2_000).then(() => acme.sign(message)) };
  void pay("early", {}, undefined, signer);
  await clock.advance(1_999);
  void pay("in flight");
  await settle();
  await clock.advance(1);
  const late = pay("late");
  await settle();

  for (const timer of clock.timers) timer.at += 1_000; // the event loop is blocked for a second
  assert.equal(await clock.finish(late), "not_known");
});

test("an outage does not stop the sharing", async (t) => {
  const { chain, payAll } = await start(t);
  chain.behaviours.sharedRead = page(502);
  await payAll("ab");

  chain.behaviours = {};
  await payAll("ab");
  assert.equal(chain.counts().sharedRead, 2);
});

test("reads after a shared submission include its blocks", async (t) => {
  const { chain, net, payAll } = await start(t);
  chain.behaviours.sharedSubmission = edited((json) => (json.height = 0));
  await payAll("ab");

  await net.account(acme.address);
  assert.equal(chain.to("account")[0]!.query.get("minHeight"), "2");
});

test("pending transactions are asked for again at once, at the same node, if another was final", async (t) => {
  const { clock, chain, payAll } = await start(t, { nodes: ["one", "two"] });
  chain.outcome = (tx) => (chain.to("sharedSubmission").length === 1 && !isNamed("a", tx) ? pending : undefined);

  assert.deepEqual(await payAll("abc"), ["paid", "paid", "paid"]);
  assert.deepEqual([chain.to("sharedSubmission").map(({ node }) => node), clock.elapsed], [["one", "one"], 0]);
});

test("pending transactions wait at each node in turn, and their error has the node's reason", async (t) => {
  const { clock, chain, net } = await start(t, { nodes: ["one", "two"], timeout: 20_000 });
  chain.outcome = () => pending;
  chain.stall = () => ({});
  const halted = edited((json) => (json.delay = "halted"));
  chain.behaviours.sharedSubmission = (honest, request) => halted(() => waiting(honest, request), request);

  const unknown = { code: "not_known", message: /a node last reported: halted$/ };
  await clock.finish(Promise.all(["a", "b"].map((once) => assert.rejects(net.pay(acme, { ...wage, once }), unknown))));
  assert.deepEqual(chain.to("sharedSubmission").slice(0, 3).map(({ node }) => node), ["one", "two", "one"]);
  assert.equal(clock.timers.size, 0);
});

test("a node that does not wait is asked at most ten times a second", async (t) => {
  const { clock, chain, pay } = await start(t);
  chain.outcome = () => pending;
  chain.stall = () => ({});
  for (const name of "ab") void pay(name);

  await clock.advance(999);
  assert.equal(chain.to("sharedSubmission").length * 2 + chain.to("submission").length, 2 * 10);
});

test("a transaction that stays pending delays the others by 10 ms, and does not take them to its next node", async (t) => {
  const { clock, chain, pay, payAll } = await start(t, { nodes: ["one", "two"] });
  chain.stall = () => ({});
  chain.behaviours.submission = waiting;
  void pay("stuck");
  await clock.advance(1); // its first request does not wait

  assert.deepEqual([await payAll("ab"), clock.elapsed], [["paid", "paid"], 11]);
  await clock.advance(2_000);
  await payAll("cd");
  assert.deepEqual(chain.to("submission").map(({ node }) => node), ["one", "two"]);
  assert.deepEqual(chain.to("sharedSubmission").map(({ node }) => node), ["one", "one"]);
});

test("a slow signer delays no other call", async (t) => {
  const { clock, pay, payAll } = await start(t);
  const slow = pay("slow", {}, undefined, { address: acme.address, sign: () => new Promise(() => {}) });

  assert.deepEqual([await payAll("ab"), clock.elapsed], [["paid", "paid"], 0]);
  assert.equal(await clock.finish(slow), "signer_failed");
});

test("a deadline shortens the wait of a shared request, but ends only its own call", async (t) => {
  const { clock, chain, pay } = await start(t, { timeout: 3_000 });
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const signer: Signer = { address: acme.address, sign: (message) => released.then(() => acme.sign(message)) };

  const early = pay("early", {}, undefined, signer);
  await clock.advance(2_000);
  const late = pay("late", {}, undefined, signer);
  await settle();
  chain.behaviours.sharedSubmission = (honest) => clock.after(1_500).then(honest);
  release();

  assert.deepEqual([await clock.finish(early), clock.elapsed], ["not_known", 3_000]);
  assert.equal(await clock.finish(late), "paid");
  assert.deepEqual(chain.to("sharedSubmission").map(({ query }) => query.get("timeout")), ["500ms"]);
});

test("a call with hardly any time left makes its own requests", async (t) => {
  const { chain, payAll } = await start(t, { timeout: 200 });
  await payAll("ab");
  assert.deepEqual(chain.counts(), { sharedRead: 2, submission: 2 });
});

test("an abort ends only its own call", async (t) => {
  const { clock, chain, pay } = await start(t);
  const controller = new AbortController();
  chain.behaviours.sharedSubmission = (honest) => {
    controller.abort();
    return clock.after(100).then(honest);
  };

  const calls = [pay("a", { signal: controller.signal }), pay("b", { signal: new AbortController().signal })];
  assert.deepEqual(await clock.finish(Promise.all(calls)), ["not_known", "paid"]);
  assert.equal(chain.counts().sharedSubmission, 1);
});

test("after an abort nothing more is sent, and the names can be repeated", async (t) => {
  const { clock, chain, pay, payAll } = await start(t);
  const controller = new AbortController();
  chain.behaviours.sharedSubmission = refusing(503, "unavailable");
  const calls = Promise.all(["a", "b"].map((name) => pay(name, { signal: controller.signal })));
  await clock.advance(500);
  controller.abort();
  assert.deepEqual(await calls, ["not_known", "not_known"]);

  const sent = chain.counts();
  await clock.advance(60_000);
  assert.deepEqual(chain.counts(), sent);
  chain.behaviours = {};
  assert.deepEqual(await payAll("ab"), ["paid", "paid"]);
});

test("an asset is remembered for ten seconds", async (t) => {
  const { clock, chain, payAll } = await start(t);
  await payAll("a", { asset: euro });
  await clock.advance(9_999);
  await payAll("b", { asset: euro });
  assert.equal(chain.counts().asset, 1);

  await clock.advance(1);
  chain.behaviours.asset = refusing(404, "asset_not_found");
  assert.deepEqual(await payAll("cd", { asset: euro }), ["asset_not_found", "asset_not_found"]);

  chain.behaviours = {};
  assert.deepEqual(await payAll("c", { asset: euro }), ["paid"]);
});

test("the failed lookup of an asset fails only the call that made it", async (t) => {
  const { chain, payAll } = await start(t);
  const denial = { error: { code: "unauthorized", message: "no" } };
  chain.behaviours.asset = async (honest) => (chain.to("asset").length === 1 ? answer(denial, 401) : honest());
  assert.deepEqual(await payAll("ab", { asset: euro }), ["unauthorized", "paid"]);
});
