// What releases up to 0.11.0 have begun without the field `name`, on the chain, in outboxes and in files.
import assert from "node:assert/strict";
import { test } from "node:test";

import { type Body, idOf } from "../dist/transaction.js";
import {
  acme, approvedFile, brokenSigner, cancellation, connections, nameless, outboxWith, payment, proposal, start, terms, wages,
} from "./payments.ts";

const stored = nameless.payment("wages");
const firstDeal = nameless.payment("wages#1");
const withNonce = { ...stored, nonce: 1n };
const failed = { ...withNonce, validUntil: 1n };
const file = await approvedFile(stored, "wages");
const name = { once: "wages", for: acme.address };

/** What the chain has, the result of a payment, and the status of a lookup. */
const table: [string, { final?: Body[]; pending?: Body[]; isPruned?: boolean }, string, string][] = [
  ["the same payment", { final: [stored] }, "paid", "paid"],
  ["a pruned payment", { final: [stored], isPruned: true }, "not_known", "unknown"],
  ["another payment", { final: [nameless.payment("wages", { amount: 6n })] }, "other_payment", "paid"],
  ["a pending first deal", { pending: [firstDeal] }, "not_known", "unknown"],
  ["a first deal with the same payments", { final: [firstDeal] }, "other_payment", "unknown"],
  ["a pruned first deal", { final: [firstDeal], isPruned: true }, "other_payment", "unknown"],
  ["a first deal beside a cancellation", { final: [firstDeal, nameless.cancellation("wages")] }, "other_payment", "unknown"],
  ["a first deal beside the same payment", { final: [firstDeal, stored] }, "paid", "paid"],
  ["a cancellation", { final: [nameless.cancellation("wages")] }, "cancelled", "cancelled"],
  ["a cancelled first deal", { final: [nameless.cancellation("wages#1")] }, "cancelled", "cancelled"],
  ["a pending payment, and NAME#1 cancelled", { final: [nameless.cancellation("wages#1")], pending: [stored] }, "not_known", "pending"],
];

for (const [situation, state, result, status] of table) {
  for (const [connection, begin] of connections) {
    test(`after ${situation}, a payment with ${connection} is ${result}, and a lookup says ${status}`, async (t) => {
      const [chain, net] = await begin(t);
      Object.assign(chain, state);

      assert.equal(await net.pay(acme, wages).then(() => "paid", (error) => error.code), result);
      const found = await net.lookup(acme.address, "wages");
      assert.deepEqual([found.status, Boolean(found.reason), chain.sent], [status, status === "unknown", []]);
    });
  }
}

for (const protocol of [2, 3]) {
  test(`a new name is refused on version ${protocol}, with the remedy`, async (t) => {
    const [chain, net] = await start(t);
    Object.assign(chain, { protocol, emptyBlocks: 1 });
    const remedy = { code: "unknown_kind", message: /--upgrade 4@/ };
    await assert.rejects(net.pay(brokenSigner, wages), remedy);
    await assert.rejects(net.propose(proposal), remedy);

    assert.equal((await net.pay(acme, wages, await outboxWith({ wages: withNonce }))).id, idOf(withNonce));
  });
}

for (const protocol of [3, 4]) {
  test(`on version ${protocol}, a stored transaction is sent as it is, and signed again in the same form`, async (t) => {
    const [chain, net] = await start(t);
    chain.protocol = protocol;
    const held = {
      wages: stored,
      "expired ": { ...nameless.payment("expired "), validUntil: 1n << 40n },
      cheap: { ...nameless.payment("cheap"), fee: 1n },
    };
    const outbox = await outboxWith(held);
    for (const once of Object.keys(held)) assert.equal((await net.pay(acme, { ...wages, once }, outbox)).earlier, false);

    assert.deepEqual(chain.final.map((tx) => [tx.nonce, tx.name]), Object.values(held).map(({ nonce }) => [nonce, undefined]));
    assert.deepEqual([idOf(chain.final[0]!), chain.final[2]!.validUntil], [idOf(stored), terms.validUntil]);

    chain.isPruned = true;
    assert.equal((await net.pay(acme, wages, outbox)).earlier, true);
  });

  test(`on version ${protocol}, a nameless file is approved and sent`, async (t) => {
    const [chain, net] = await start(t);
    chain.protocol = protocol;
    assert.equal((await net.send(await net.approve(acme, file))).id, file.id);
    assert.equal((await net.pay(acme, wages)).id, file.id);
    await assert.rejects(net.approve(acme, file), { code: "already_paid" });
  });

  test(`on version ${protocol}, a failed ordinary nonce goes on to the ticket, which a retry finds`, async (t) => {
    const [chain, net] = await start(t);
    chain.protocol = protocol;
    const outbox = await outboxWith({ wages: failed });
    const paid = await net.pay(acme, wages, outbox);
    assert.deepEqual(chain.final.map((tx) => tx.name), [protocol === 4 ? payment("wages").name : undefined]);

    chain.final.push(withNonce); // an equal payment
    assert.deepEqual(await net.pay(acme, wages, outbox), paid);
  });
}

test("a record with a tag decides before the outbox, also one that cannot be read", async (t) => {
  const [chain, net] = await start(t);
  const outboxes = [{ get: () => "damaged" }, await outboxWith({ wages: nameless.payment("wages", { amount: 6n }) })];
  await assert.rejects(net.pay(acme, wages, outboxes[0]), { code: "not_known" });
  await assert.rejects(net.cancel(acme, name, outboxes[0]), { code: "not_known" });
  await assert.rejects(net.pay(acme, wages, outboxes[1]), { code: "other_payment" });

  chain.final.push(payment("wages"));
  for (const outbox of [...outboxes, await outboxWith({ wages: withNonce })]) {
    assert.equal((await net.pay(acme, wages, outbox)).id, idOf(payment("wages")));
    await assert.rejects(net.cancel(acme, name, outbox), { code: "already_paid" });
  }
  assert.deepEqual(chain.sent, []);
});

test("the other ticket does not make a payment fail while its nameless transaction may become final", async (t) => {
  const [chain, net] = await start(t);
  const outbox = await outboxWith({ wages: stored });
  chain.final.push(nameless.cancellation("wages#1"));
  await assert.rejects(net.pay(acme, wages, outbox), { code: "not_known" });
  assert.equal((await net.lookup(acme.address, "wages")).status, "pending");

  chain.time = Number(terms.validUntil);
  await assert.rejects(net.pay(acme, wages, outbox), { code: "cancelled" });
  assert.deepEqual(chain.sent, []);
});

test("a stored payment is pending after a call that could not read its name", async (t) => {
  const [chain, net] = await start(t);
  chain.before = (request) => assert.ok(!request.includes("tickets"));
  await assert.rejects(net.pay(acme, wages, await outboxWith({ wages: stored })), { code: "not_known" });

  chain.before = () => {};
  assert.deepEqual(await net.lookup(acme.address, "wages"), { status: "pending", name: "wages", id: idOf(stored) });
});

test("any transaction of a run's name stops its nameless first deal", async (t) => {
  const [chain, net] = await start(t);
  const first = await approvedFile(firstDeal, "wages#1");
  const rows: [object, string][] = [
    [{ pending: [payment("wages")] }, "not_known"],
    [{ final: [payment("wages")] }, "other_payment"],
    [{ final: [stored] }, "other_payment"],
    [{ final: [cancellation("wages")] }, "cancelled"],
    [{ final: [nameless.cancellation("wages")] }, "cancelled"],
  ];
  for (const [state, code] of rows) {
    Object.assign(chain, state);
    await assert.rejects(net.approve(acme, first), { code });
    await assert.rejects(net.send(first), { code });
  }
  assert.deepEqual(chain.sent, []);
});

test("on version 3, a cancellation takes each unused ticket, a pending one first", async (t) => {
  const [chain, net] = await start(t);
  chain.protocol = 3;
  chain.final.push(nameless.payment("paid#1"), nameless.cancellation("half"));
  chain.pending = [nameless.payment("pending#1")];

  await assert.rejects(net.cancel(acme, { once: "paid" }), { code: "already_paid", message: /It is a run/ });
  for (const once of ["half", "pending", "free", "free"]) await net.cancel(acme, { once });
  const names = ["half#1", "pending#1", "pending", "free", "free#1"];
  const expected = names.map((each) => [payment(each).nonce, each === "pending#1" ? 2200n : 1000n]);
  assert.deepEqual(chain.sent.map(({ nonce, fee }) => [nonce, fee]), expected);
});

test("on version 3, a file cancels each unused ticket", async (t) => {
  const [chain, net] = await start(t);
  const warn = t.mock.method(console, "warn", () => {});
  Object.assign(chain, { protocol: 3, pending: [firstDeal] });
  assert.deepEqual([(await net.proposeCancellation(name)).name, warn.mock.callCount()], ["wages#1", 1]);

  for (const each of await net.proposeCancellations(name)) await net.send(await net.approve(acme, each));
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [firstDeal.nonce, stored.nonce]);
  assert.deepEqual(await net.proposeCancellations(name), []);
});

test("a cancellation that began without the field ends without it, unless the account cannot afford that", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(nameless.cancellation("wages#1"));
  await assert.rejects(net.send(await approvedFile(cancellation("wages"), "wages")), { code: "bad_nonce" });

  await assert.rejects(net.cancel(brokenSigner, name), { code: "not_known", message: /not complete/ });
  chain.balance = 0n;
  await net.cancel(acme, name);
  await assert.rejects(net.cancel(acme, name, await outboxWith({ wages: stored })), { code: "not_known" });

  chain.balance = 5000n;
  await net.cancel(acme, name);
  assert.deepEqual(chain.sent.map((tx) => [tx.nonce, tx.name]), [[stored.nonce, undefined]]);
});

test("a transfer to oneself never takes a ticket, which would cancel the name", async (t) => {
  const [chain, net] = await start(t);
  const own = { ...wages, to: acme.address };
  await assert.rejects(net.pay(acme, own, await outboxWith({ wages: { ...failed, to: acme.address } })), /`to` is the paying account/);
  assert.deepEqual(chain.sent, []);

  await net.pay(acme, own, await outboxWith({ wages: { ...withNonce, to: acme.address } }));
});

test("a stored nonce gets its ticket only when it has failed", async (t) => {
  const [chain, net] = await start(t);
  const pay = async () => net.pay(acme, wages, await outboxWith({ wages: withNonce }));

  chain.before = (path) => assert.ok(!path.startsWith("/transactions"));
  await assert.rejects(pay(), { code: "not_known", message: /not signed again until it expires/ });
  chain.before = () => {};
  chain.final[0] = { ...withNonce, validUntil: 1n << 50n };
  await assert.rejects(pay(), { code: "not_known", message: /equal payment/ });
  chain.final[0] = { ...nameless.cancellation("wages"), nonce: 1n };
  await assert.rejects(pay(), { code: "cancelled" });
  assert.equal(chain.sent.length, 0);

  chain.final[0] = { ...withNonce, amount: 6n };
  await pay();
  assert.deepEqual(chain.sent.map(({ nonce }) => nonce), [stored.nonce]);
});

test("an equal payment that takes a stored nonce just after its expiry is not paid again", async (t) => {
  const [chain, net] = await start(t);
  chain.before = (path) => {
    if (path.endsWith(acme.address)) chain.final[0] = withNonce;
  };
  await assert.rejects(net.pay(acme, wages, await outboxWith({ wages: failed })), { code: "not_known" });
  assert.deepEqual(chain.sent, []);
});

test("a cancelled name does not hide a stored nonce, which no ticket stops", async (t) => {
  const [chain, net] = await start(t, { outbox: await outboxWith({ wages: withNonce }) });
  chain.final.push(cancellation("wages"));
  await assert.rejects(net.pay(acme, wages), { code: "not_known" });
  await assert.rejects(net.cancel(acme, name), { code: "no_ticket" });

  chain.final[1] = withNonce;
  assert.equal((await net.pay(acme, wages)).id, idOf(withNonce));
  await assert.rejects(net.cancel(acme, name), { code: "already_paid" });
  assert.deepEqual(chain.sent, []);
});

test("a name whose stored nonce has failed can be cancelled", async (t) => {
  const [chain, net] = await start(t, { outbox: await outboxWith({ wages: failed }) });
  chain.emptyBlocks = Number(failed.validUntil);
  await net.cancel(acme, name);
  await assert.rejects(net.pay(acme, wages), { code: "cancelled" });
});

test("no other path passes a stored nonce by", async (t) => {
  const [chain, net] = await start(t, { outbox: await outboxWith({ wages: withNonce }) });
  await assert.rejects(net.payDeal(acme, { ...proposal, parts: [...proposal.parts, ...proposal.parts] }), { code: "other_payment" });
  for (const call of [() => net.cancel(acme, name), () => net.propose(proposal), () => net.approve(acme, file), () => net.send(file)]) {
    await assert.rejects(call, { code: "no_ticket" });
  }
  assert.deepEqual(chain.sent, []);
});
