import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

import { connect, Key } from "../dist/index.js";
import { paymentsOf } from "../dist/parts.js";
import { idOf } from "../dist/transaction.js";
import { euro, FakeChain } from "./fake-chain.ts";
import { nameless, outboxWith } from "./payments.ts";

const [acme, bob, carol] = [1, 2, 3].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key, Key];
const wage = { to: bob.address, amount: 5n, asset: "POS" };
const bare = { to: bob.address, amount: 5n };
const payment = { ...wage, once: "wages" };
const name = { once: "wages", for: acme.address };
const deal = { ...name, parts: [wage] };

/** Adds fields that the type does not have, as a JavaScript program can. */
const plus = <T extends object>(options: T, fields: object): T => ({ ...options, ...fields });

test("a deal's asset is that of each part without one", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const mixed = { ...deal, parts: [bare, wage] };

  const file = await net.propose({ ...mixed, asset: euro });
  assert.deepEqual((await net.parts(file)).map(({ asset }) => asset), [euro, "POS"]);
  await assert.rejects(net.payDeal(acme, { ...deal, asset: euro, parts: [{ ...bare, amount: "5" }] }), /bigint/);
  await net.payDeal(acme, { ...deal, asset: euro, parts: [bare] });
  assert.equal(paymentsOf(chain.sent[0]!)[0]!.asset, (812n << 16n) + 3n);
});

test("every call refuses an unknown option before it signs or sends anything", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const file = await net.propose(deal);
  const signer = { address: acme.address, sign: t.mock.fn((message: Uint8Array) => acme.sign(message)) };
  const withPart = (fields: object) => ({ ...deal, parts: [wage, plus(wage, fields)] });
  chain.requests.length = 0;

  // Each row has the argument, options that other calls have, and the call.
  const rows: [string, string, (fields: object) => Promise<unknown>][] = [
    ["options", "nodes url", (fields) => connect(fields)],
    ["options", "for", (fields) => chain.connect(fields)],
    ["payment", "from parts validFor validUntil genesisHash ticket", (fields) => net.pay(signer, plus(payment, fields))],
    ["deal", "from to amount validFor validUntil again ticket", (fields) => net.payDeal(signer, plus(deal, fields))],
    ["parts[1]", "for once parts signal outbox", (fields) => net.payDeal(signer, withPart(fields))],
    ["parts[1]", "for once parts validFor", (fields) => net.propose(withPart(fields))],
    ["name", "from to amount ticket", (fields) => net.cancel(signer, plus(name, fields))],
    ["deal", "from validFor timeout signal", (fields) => net.propose(plus(deal, fields))],
    ["options", "once for asset memo validUntil", (fields) => net.propose(deal, fields)],
    ["name", "from validFor signal", (fields) => net.proposeCancellation(plus(name, fields))],
    ["options", "once for", (fields) => net.proposeCancellation(name, fields)],
    ["name", "from validFor signal", (fields) => net.proposeCancellations(plus(name, fields))],
    ["options", "once for", (fields) => net.proposeCancellations(name, fields)],
    ["options", "from to asset amount parts genesisHash", (fields) => net.approve(signer, file, fields)],
    ["options", "for", (fields) => net.send(file, fields)],
    ["options", "for", (fields) => net.lookup(acme.address, "wages", fields)],
    ["options", "account asset direction", (fields) => net.entries(fields).next()],
    ["options", "asset order since until timeout", (fields) => net.followEntries(plus({ assets: ["POS"] }, fields)).next()],
    ["options", "account asset until cursor", (fields) => net.balances(fields).next()],
  ];
  for (const [argument, options, call] of rows) {
    for (const option of ["customer", ...options.split(" ")]) {
      const start = `TypeError: unknown option \`${option}\` in \`${argument}\`: the known ones are `;
      await assert.rejects(call({ [option]: carol.address }), (error) => String(error).startsWith(start), `${option}: ${call}`);
    }
  }
  assert.deepEqual(chain.requests, []);
  assert.equal(signer.sign.mock.callCount(), 0);
});

test("the refusal lists the known options, shows no value, and does not depend on one", async (t) => {
  const net = await new FakeChain(t).connect();
  const message = "unknown option `token` in `options`: the known ones are timeout, signal";
  for (const token of ["secret", undefined]) {
    await assert.rejects(net.lookup(acme.address, "wages", plus({}, { token })), { message });
  }
});

test("getters and inherited fields are options, and methods are not", async (t) => {
  const net = await new FakeChain(t).connect();
  class Invoice {
    get once(): string {
      return "wages";
    }
    print(): void {}
  }
  class ForeignInvoice extends Invoice {
    get from(): string {
      return carol.address;
    }
  }

  await assert.rejects(net.pay(acme, Object.assign(new ForeignInvoice(), wage)), /unknown option `from`/);
  await assert.rejects(net.pay(acme, Object.create(plus(payment, { from: carol.address }))), /unknown option `from`/);
  await net.pay(acme, Object.assign(new Invoice(), wage));
  await net.pay(acme, Object.assign(runInNewContext("({})"), payment)); // as under Jest
});

test("a signal or an outbox of another type is refused", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();

  await assert.rejects(net.pay(acme, plus(payment, { signal: new AbortController() })), /`signal` is of type object/);
  await assert.rejects(net.pay(acme, plus(payment, { outbox: "outbox" })), /`outbox` is of type string/);
  await assert.rejects(chain.connect({ outbox: "outbox" }), /`outbox` is of type string/);
  assert.deepEqual(chain.sent, []);
});

test("an outbox among the options is used", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const body = { ...nameless.payment("wages"), nonce: 1n };
  const outbox = { ...(await outboxWith({ wages: body })), put: () => assert.fail("it is written") };

  const paid = await net.pay(acme, { ...payment, outbox });
  assert.equal(paid.id, idOf(body));
  assert.deepEqual(await net.payDeal(acme, { ...deal, outbox }), paid);
  assert.deepEqual(await (await chain.connect({ outbox })).pay(acme, payment), paid);
  await assert.rejects(net.cancel(acme, { ...name, outbox }), { code: "already_paid" });
  await assert.rejects(net.propose({ ...deal, outbox }), { code: "no_ticket" });
  await assert.rejects(net.propose(deal, { outbox }), { code: "no_ticket" });
});

test("after an abort, nothing is signed and the outcome is unknown", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const file = await net.approve(acme, await net.propose(deal));
  const unread = await chain.connect(); // its payment begins with a request, and not with the signature
  const controller = new AbortController();
  const { signal } = controller;
  const signer = { address: acme.address, sign: t.mock.fn((message: Uint8Array) => acme.sign(message)) };
  chain.before = () => controller.abort();

  await assert.rejects(unread.pay(signer, { ...payment, signal }), { code: "not_known" });
  await assert.rejects(net.payDeal(signer, { ...deal, signal }), { code: "not_known" });
  await assert.rejects(net.cancel(signer, { ...name, signal }), { code: "not_known" });
  await assert.rejects(net.propose(deal, { signal }), { name: "AbortError" });
  await assert.rejects(net.approve(signer, file, { signal }), { name: "AbortError" });
  await assert.rejects(net.send(file, { signal }), { code: "not_known" });
  assert.equal((await net.lookup(acme.address, "wages", { signal })).status, "unknown");
  await assert.rejects(chain.connect({ signal }), { name: "AbortError" });
  const options = { signal };
  for (const list of [net.entries(options), net.balances(options)]) {
    await assert.rejects(list.next(), { name: "AbortError" });
  }
  assert.equal(signer.sign.mock.callCount(), 0);
});

test("a signature that comes with the abort is not sent", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  await net.account(acme.address);
  const controller = new AbortController();
  const signer = { address: acme.address, sign: (message: Uint8Array) => (controller.abort(), acme.sign(message)) };

  await assert.rejects(net.pay(signer, { ...payment, signal: controller.signal }), { code: "not_known" });
  assert.deepEqual([(await net.lookup(acme.address, "rent")).status, chain.sent], ["unused", []]);
});

test("a proposal is valid for as long as `validFor` says", async (t) => {
  const net = await new FakeChain(t).connect();

  const minute = { validFor: 60_000 };
  for (const file of [await net.propose(deal, minute), ...(await net.proposeCancellations(name, minute))]) {
    assert.ok(file.tx.validUntil <= Date.now() + 60_000);
  }
});
