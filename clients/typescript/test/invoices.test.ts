import assert from "node:assert/strict";
import { test } from "node:test";

import { InvoicePaidError } from "../dist/index.js";
import { idOf } from "../dist/transaction.js";
import {
  acme, approvedFile, carol, connections, leaveInFlight, nameless, outboxWith, payment, proposal, start, startKnown, wage,
} from "./payments.ts";

const january = payment("january", { memo: "Rent" });
const february = { ...wage, once: "february", memo: " rent", amount: 6n };
const refused = { code: "invoice_paid", part: 0, height: 1 };

for (const [connection, begin] of connections) {
  test(`with ${connection}, a paid invoice is refused with the earlier payment and both ways on`, async (t) => {
    const [chain, net] = await begin(t);
    chain.final.push(january);
    const time = new Date(chain.time).toISOString();

    await assert.rejects(net.pay(acme, february), InvoicePaidError);
    const message = new RegExp(`"rent".* on ${time.slice(0, 10)}, by transaction ${idOf(january)} in block 1.*instalment.*again`);
    await assert.rejects(net.pay(acme, february), { ...refused, earlier: { id: idOf(january), time, amount: 5n }, message });
    await assert.rejects(net.pay(acme, { ...wage, once: "RENT" }), refused);

    chain.isPruned = true;
    await assert.rejects(net.pay(acme, february), { ...refused, earlier: undefined, message: /already paid in block 1/ });
    assert.equal((await net.lookup(acme.address, "february")).status, "unused");

    const paid = await net.pay(acme, { ...february, again: true });
    assert.deepEqual(await net.pay(acme, february), paid);
    await net.pay(acme, { ...february, once: "march", memo: "rent March" });
  });
}

test("`again` holds only for its part, and approvers see it", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(january, payment("tax"));
  const parts = [{ ...wage, memo: "rent", again: true }, { ...wage, to: carol.address }, { ...wage, memo: "tax" }];

  const ofTax = { code: "invoice_paid", part: 2, height: 2, message: /^part 3 of "wages"/ };
  await assert.rejects(net.payDeal(acme, { ...proposal, parts }), ofTax);
  await assert.rejects(net.propose({ ...proposal, parts }), ofTax);

  const file = await net.approve(acme, await net.propose({ ...proposal, parts: parts.slice(0, 2) }));
  assert.deepEqual((await net.parts(file)).map(({ again }) => again), [true, false]);
  await net.send(file);
});

test("a file whose invoice has been paid since its proposal is neither approved nor paid", async (t) => {
  const [chain, net] = await start(t);
  const file = await net.approve(acme, await net.propose({ ...proposal, memo: "rent" }));
  chain.final.push(january);

  const signer = { address: acme.address, sign: () => assert.fail("it is signed") };
  await assert.rejects(net.approve(signer, file), refused);
  await assert.rejects(net.send(file), refused);
});

test("a paid invoice ends a transaction that a node has accepted, in this call or an earlier one", async (t) => {
  const [chain, net] = await startKnown(t, { timeout: 5_000 });
  await leaveInFlight(chain, () => net.pay(acme, february));
  chain.stall = () => {
    chain.final.push(january);
    chain.stall = undefined;
    return {};
  };

  await assert.rejects(net.pay(acme, february), refused);
  assert.equal((await net.lookup(acme.address, "february")).status, "unused");

  chain.pending = [payment("february", february)]; // the pool has yet to drop it
  await assert.rejects(net.pay(acme, february), refused);
});

test("a paid invoice does not end a transaction of the name that has `again`", async (t) => {
  const [chain, net] = await startKnown(t);
  chain.final.push(january);
  await leaveInFlight(chain, () => net.pay(acme, { ...february, again: true }));
  await assert.rejects(net.pay(acme, february), { code: "not_known" });
});

test("a nameless transaction is refused with the same code if a name owns its invoice", async (t) => {
  const [chain, net] = await start(t);
  chain.final.push(january);
  const stored = nameless.payment("february", february);

  await assert.rejects(net.pay(acme, february, await outboxWith({ february: stored })), refused);
  await assert.rejects(net.send(await approvedFile(stored, "february")), refused);
});

for (const [kind, nonce] of [["a ticket", payment("february").nonce], ["an ordinary nonce", 1n]] as const) {
  test(`\`again\` pays a name whose stored transaction with ${kind} is refused for its invoice`, async (t) => {
    const [chain, net] = await start(t);
    chain.final.push(january);
    const outbox = await outboxWith({ february: { ...nameless.payment("february", february), nonce } });
    await assert.rejects(net.pay(acme, february, outbox), refused);

    await net.pay(acme, { ...february, again: true }, outbox);
    assert.deepEqual(chain.sent.map(({ name }) => name), [payment("february", { ...february, again: true }).name]);
  });
}
