import assert from "node:assert/strict";
import { test } from "node:test";

import { Key } from "../dist/index.js";
import { withPlurals } from "../dist/misplaced.js";
import { fileOutbox } from "../dist/node/index.js";
import { paymentOrder } from "../dist/order.js";
import { paymentsOf } from "../dist/parts.js";
import { sign } from "../dist/signed.js";
import { fieldsOf, idOf } from "../dist/transaction.js";
import { temporaryDirectory } from "./directory.js";
import { euro, FakeChain, genesisHash } from "./fake-chain.js";

const [acme, bob, carol] = [1, 2, 3].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key, Key];
const wage = { to: bob.address, amount: 5n, asset: "POS" };
const bare = { to: bob.address, amount: 5n };
const payment = { ...wage, once: "wages" };
const deal = { once: "wages", for: acme.address, parts: [wage] };

/** Adds fields that the type does not have, as a JavaScript program can. */
const plus = <T extends object>(options: T, fields: object): T => ({ ...options, ...fields });

test("a deal's asset is that of each part without one", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const mixed = { ...deal, parts: [bare, wage] };

  const option = { asset: euro };
  for (const file of [await net.propose(plus(mixed, option)), await net.propose(mixed, plus({}, option))]) {
    assert.deepEqual((await net.parts(file)).map(({ asset }) => asset), [euro, "POS"]);
  }
  await assert.rejects(net.payDeal(acme, { ...deal, asset: euro, parts: [{ ...bare, amount: "5" }] }), /bigint/);
  await net.payDeal(acme, { ...deal, asset: euro, parts: [bare] });
  assert.equal(paymentsOf(chain.sent[0]!)[0]!.asset, (812n << 16n) + 3n);
});

test("an option that would be ignored with a wrong result is refused", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const file = await net.propose(deal);
  const inPart = (fields: object) => ({ ...deal, parts: [plus(wage, fields)] });
  const from = carol.address;

  const calls: [RegExp, () => Promise<unknown>][] = [
    [/`from`/, () => net.pay(acme, plus(payment, { from }))],
    [/`parts`/, () => net.pay(acme, plus(payment, { parts: [wage] }))],
    [/`outbox`/, () => net.pay(acme, plus(payment, { outbox: "outbox" }))],
    [/`validFor`/, () => net.pay(acme, plus(payment, { validFor: 60_000 }))],
    [/genesisHash/, () => net.pay(acme, plus(payment, { genesisHash: "cd".repeat(32) }))],
    [/`from`/, () => net.payDeal(acme, plus(deal, { from }))],
    [/`to`/, () => net.payDeal(acme, plus(deal, { to: carol.address, amount: 1n }))],
    [/`validUntil`/, () => net.payDeal(acme, plus(deal, { validUntil: new Date() }))],
    [/`for`.*part 1/, () => net.payDeal(acme, inPart({ for: from }))],
    [/`once`.*part 1/, () => net.propose(inPart({ once: "invoice-17" }))],
    [/`parts`.*part 1/, () => net.propose(inPart({ parts: [wage] }))],
    [/`once`/, () => net.propose(deal, plus({}, { once: "other" }))],
    [/`from`/, () => net.cancel(acme, plus({ once: "wages" }, { from }))],
    [/`from`/, () => net.proposeCancellation(plus(deal, { from }))],
    [/`from`/, () => net.approve(acme, file, plus({}, { from }))],
    [/ticket of "other"/, () => net.approve(acme, file, plus({}, { once: "other" }))],
    [/does not pay/, () => net.approve(acme, file, plus({}, { ...wage, amount: 6n }))],
    [/does not pay/, () => net.approve(acme, file, plus({}, { ...deal, asset: euro, parts: [bare] }))],
    [/`assets`/, () => net.history(acme.address, plus({}, { asset: euro })).next()],
    [/`direction`/, () => net.follow(plus({}, { direction: "in" })).next()],
    [/`direction`/, () => net.entries(plus({}, { direction: "in" })).next()],
    [/`since`/, () => net.followEntries(plus({ assets: ["POS"] }, { since: new Date() })).next()],
    [/`until`/, () => net.balances(plus({}, { until: new Date() })).next()],
  ];
  for (const [message, call] of calls) await assert.rejects(call, message, String(call));
  assert.deepEqual(chain.sent, []);
});

test("unrelated fields, and options that change nothing, stay allowed", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect({ outbox: "outbox" });

  await net.pay(acme, plus(payment, { from: "warehouse", parts: ["bolt"], signal: "green", customer: 7 }));
  await net.pay(acme, plus(payment, { from: acme.address.toUpperCase(), validFor: 86_400_000 }));
  await net.payDeal(acme, plus(deal, { ticket: true, amount: 5n, parts: [{ ...payment, for: "March" }] }));
  await net.cancel(acme, { ...payment, once: "other" });
  assert.equal(chain.sent.length, 3); // the payment, and the cancellations of a name and its alias
});

test("an outbox among the options is used", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const outbox = fileOutbox(temporaryDirectory(t));
  const body = { ...paymentOrder(genesisHash, acme.address, payment).want, nonce: 1n, fee: 1000n, validUntil: 1n << 50n };
  await outbox.put("wages", (await sign(acme, genesisHash, fieldsOf(body), Infinity)).text);

  const paid = await net.pay(acme, plus(payment, { outbox }));
  assert.equal(paid.id, idOf(body));
  assert.deepEqual(await net.payDeal(acme, plus(deal, { outbox })), paid);
  assert.deepEqual(await (await chain.connect({ outbox })).pay(acme, payment), paid);
  await assert.rejects(net.cancel(acme, plus(payment, { outbox })), { code: "no_ticket" });
  await assert.rejects(net.propose(plus(deal, { outbox })), { code: "no_ticket" });
});

test("after an abort, nothing is signed and the outcome is unknown", async (t) => {
  const chain = new FakeChain(t);
  const net = await chain.connect();
  const controller = new AbortController();
  const { signal } = controller;
  const signer = { address: acme.address, sign: t.mock.fn((message: Uint8Array) => acme.sign(message)) };
  chain.before = () => controller.abort();

  await assert.rejects(net.pay(signer, plus(payment, { signal })), { code: "not_known" });
  await assert.rejects(net.payDeal(signer, plus(deal, { signal })), { code: "not_known" });
  await assert.rejects(net.cancel(signer, plus(payment, { signal })), { code: "not_known" });
  await assert.rejects(net.propose(deal, plus({}, { signal })), { name: "AbortError" });
  await assert.rejects(chain.connect({ signal }), { name: "AbortError" });
  const options = plus({}, { signal });
  for (const list of [net.entries(options), net.balances(options), net.history(acme.address, options)]) {
    await assert.rejects(list.next(), { name: "AbortError" });
  }
  assert.equal(signer.sign.mock.callCount(), 0);
});

test("a proposal is valid for as long as any of its arguments says", async (t) => {
  const net = await new FakeChain(t).connect();
  const validUntil = new Date(Date.now() + 60_000);

  const minute = { validFor: 60_000 };
  for (const file of [await net.propose(plus(deal, minute)), await net.proposeCancellation(deal, minute)]) {
    assert.ok(file.tx.validUntil <= Date.now() + 60_000);
  }
  const file = await net.propose(deal, plus({}, { validUntil }));
  assert.equal(file.tx.validUntil, BigInt(validUntil.getTime()));
});

test("a list reads `account` and `asset` as their plurals", () => {
  const { accounts, assets } = withPlurals<Record<string, unknown>>({ account: acme.address, asset: euro });
  assert.deepEqual([accounts, assets], [[acme.address], [euro]]);
});
