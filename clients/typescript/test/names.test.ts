// Payments, lookups and cancellations with the field `name`.
import assert from "node:assert/strict";
import { test } from "node:test";

import { fieldOf } from "../dist/name-field.js";
import { idOf } from "../dist/transaction.js";
import { euro, type FakeChain } from "./fake-chain.ts";
import {
  acme, approvedFile, bob, brokenSigner, cancellation, carol, connections, dealOfRun, leaveInFlight, payment, proposal, start, startKnown,
  wage, wages,
} from "./payments.ts";

/** The last part of each path, with "ID" for that of a transaction. */
const steps = (chain: FakeChain) => chain.requests.map((path) => path.split("/").at(-1)!.replace(/^[0-9a-f]{64}$/, "ID"));

test("a lone payment is one request once the connection knows the chain", async (t) => {
  const [chain, net] = await start(t);
  await net.pay(acme, { ...wage, once: "first" });
  await net.pay(acme, { ...wage, once: "second" });
  await net.payDeal(acme, { once: "third", parts: [wage, wage] }, { get: () => undefined });

  assert.deepEqual(steps(chain), ["genesis", "tickets", "ID", "ID", "ID"]);
  assert.deepEqual(chain.final.map((tx) => [fieldOf(tx)?.deals, tx.fee]), [[1n, 1000n], [1n, 1000n], [1n, 3000n]]);
});

for (const [connection, begin] of connections) {
  test(`with ${connection}, the record decides, also if its block is pruned and the balance is spent`, async (t) => {
    const [chain, net] = await begin(t);
    chain.final.push(payment("wages"), cancellation("rent"), dealOfRun("run", 1), dealOfRun("stopped", 1), cancellation("stopped"));
    Object.assign(chain, { isPruned: true, balance: 0n });

    const paid = await net.pay(acme, wages);
    assert.deepEqual([paid, paid.earlier], [{ id: idOf(payment("wages")), height: 1 }, true]);
    assert.deepEqual(await net.payDeal(acme, { ...proposal, parts: [{ ...wage, again: true }] }), paid);

    await assert.rejects(net.pay(acme, { ...wages, amount: 6n }), { code: "other_payment", message: new RegExp(paid.id) });
    await assert.rejects(net.pay(acme, { ...wage, once: "rent" }), { code: "cancelled" });
    for (const once of ["run", "stopped"]) await assert.rejects(net.pay(acme, { ...wage, once }), { code: "other_payment" });
    assert.deepEqual(chain.sent, []);
  });

  test(`with ${connection}, a failure of the signer or of the asset is reported only after a read`, async (t) => {
    const [chain, net] = await begin(t);
    const euros = { ...wage, asset: euro };
    chain.final.push(payment("wages"), payment("euros", euros));
    chain.before = (path) => assert.ok(!path.startsWith("/assets"));

    assert.equal((await net.pay(brokenSigner, wages)).earlier, true);
    assert.equal((await net.pay(acme, { ...euros, once: "euros" })).earlier, true);
    await assert.rejects(net.pay(brokenSigner, { ...wage, once: "new" }), { code: "signer_failed" });
    await assert.rejects(net.pay(acme, { ...euros, once: "new" }), { code: "unauthorized" });

    chain.pending = [payment("rival", { amount: 6n })];
    await assert.rejects(net.pay(brokenSigner, { ...wage, once: "rival" }), { code: "not_known" });
    chain.before = () => assert.fail();
    await assert.rejects(net.pay(brokenSigner, { ...wage, once: "new" }), { code: "not_known" });
  });

  test(`with ${connection}, a payment that another machine makes while the signer fails is paid`, async (t) => {
    const [chain, net] = await begin(t);
    const sign = () => (chain.final.push(payment("wages")), brokenSigner.sign());
    assert.equal((await net.pay({ address: acme.address, sign }, wages)).id, idOf(payment("wages")));
  });

  test(`with ${connection}, the same pending payment is awaited although the balance is spent`, async (t) => {
    const [chain, net] = await begin(t, { timeout: 60_000 });
    Object.assign(chain, { pending: [payment("wages")], balance: 0n });
    chain.before = () => {
      if (steps(chain).filter((step) => step === "tickets").length === 3) chain.final[0] = payment("wages");
    };

    const paid = await net.pay(acme, wages);
    assert.deepEqual([paid.id, paid.earlier, chain.sent], [idOf(payment("wages")), false, []]);
  });

  test(`with ${connection}, a refusal is unknown while another transaction has the name`, async (t) => {
    const [chain, net] = await begin(t);
    chain.balance = 0n;
    await assert.rejects(net.pay(acme, wages), { code: "insufficient_balance", message: /need 0.001005 POS/ });

    for (const [once, rival] of [["a", payment("a", { amount: 6n })], ["b", dealOfRun("b", 1)]] as const) {
      chain.pending = [rival];
      await assert.rejects(net.pay(acme, { ...wage, once }), { code: "not_known" });
    }

    chain.pending = []; // it may wait at another node
    await assert.rejects(net.pay(acme, { ...wage, once: "a" }), { code: "not_known" });
  });

  test(`with ${connection}, a pending rival that becomes final decides`, async (t) => {
    const [chain, net] = await begin(t, { timeout: 60_000 });
    const overtakenBy = (rival: ReturnType<typeof payment>) => () => {
      chain.final.push(rival);
      chain.stall = undefined;
      return {};
    };

    chain.stall = overtakenBy(payment("wages"));
    const paid = await net.pay(acme, wages);
    assert.deepEqual([paid.id, paid.earlier], [idOf(payment("wages")), false]);

    chain.stall = overtakenBy(payment("rent", { amount: 6n }));
    await assert.rejects(net.pay(acme, { ...wage, once: "rent" }), { code: "other_payment" });
  });

  test(`with ${connection}, concurrent calls with one name report one payment, which is not earlier`, async (t) => {
    const [chain, net] = await begin(t, { timeout: 60_000 });
    const payThrice = () => Promise.all([1, 2, 3].map(() => net.pay(acme, wages)));
    const results = [...(await payThrice()), ...(await payThrice())];

    assert.equal(chain.final.length, 1);
    assert.deepEqual(new Set(results.map(({ id }) => id)), new Set([idOf(chain.final[0]!)]));
    assert.deepEqual(results.map(({ earlier }) => earlier), [false, false, false, true, true, true]);
  });

  test(`with ${connection}, a name that is refused as new is read first`, async (t) => {
    const [chain, net] = await begin(t);
    const once = "wages\r";
    const name = { once, for: acme.address };
    const calls = [
      net.pay(acme, { ...wage, once }), net.propose({ ...proposal, once }), net.lookup(acme.address, once), net.cancel(acme, name),
      net.proposeCancellations(name),
    ];
    await Promise.all(calls.map((call) => assert.rejects(call, { name: "TypeError", message: /white space/ })));
    await assert.rejects(net.pay(acme, { ...wages, to: acme.address }), /`to` is the paying account/);
    assert.deepEqual(chain.sent, []);

    chain.final.push(payment(once));
    assert.equal((await net.pay(acme, { ...wage, once })).earlier, true);
    assert.equal((await net.lookup(acme.address, once)).status, "paid");
  });

  test(`with ${connection}, NAME#1 is a name of its own`, async (t) => {
    const [chain, net] = await begin(t);
    chain.final.push(cancellation("wages"));
    const first = { ...wage, once: "wages#1" };
    assert.equal((await net.lookup(acme.address, first.once)).status, "unused");

    const paid = await net.pay(acme, first);
    assert.deepEqual(await net.pay(acme, first), paid);
    assert.equal((await net.lookup(acme.address, first.once)).id, paid.id);

    await net.pay(acme, { ...wage, once: "rent#1" });
    assert.equal((await net.lookup(acme.address, "rent")).status, "unused");
    assert.equal((await net.pay(acme, { ...wage, once: "rent" })).earlier, false);
  });
}

test("a payment is not refused while a concurrent call has it accepted", async (t) => {
  const [chain, net] = await startKnown(t, { timeout: 60_000 });
  const accepted = new Promise<void>((resolve) => (chain.stall = () => (resolve(), {})));
  const first = net.pay(acme, wages);
  await accepted;
  await new Promise((resolve) => setTimeout(resolve, 1)); // of the test's own clock

  await assert.rejects(net.pay(brokenSigner, wages), { code: "not_known" });
  chain.stall = undefined;
  await first;
});

test("a fee that has risen is signed again with the same expiry, and remembered", async (t) => {
  const [chain, net] = await startKnown(t);
  chain.minFee = 5000n;
  await net.pay(acme, wages);
  assert.deepEqual(chain.refused.map(({ fee, validUntil }) => [fee, validUntil]), [[1000n, chain.final[0]!.validUntil]]);

  await net.pay(acme, { ...wage, once: "rent" });
  assert.deepEqual([chain.final.map(({ fee }) => fee), chain.refused.length], [[5000n, 5000n], 1]);
});

test("a payment that has expired is signed again", async (t) => {
  const [chain, net] = await startKnown(t);
  chain.time += 24 * 3_600_000;
  assert.equal((await net.pay(acme, wages)).earlier, false);
  assert.deepEqual([steps(chain), chain.final.length], [["ID", "tickets", "ID"], 1]);
});

test("a refusal is unknown until the transaction of an earlier call has expired", async (t) => {
  const [chain, net] = await startKnown(t);
  await leaveInFlight(chain, () => net.pay(acme, wages));
  chain.balance = 0n;
  await assert.rejects(net.pay(acme, wages), { code: "not_known" });
  assert.equal((await net.lookup(acme.address, "wages")).status, "pending");
  assert.equal((await net.lookup(bob.address, "wages")).status, "unused");

  chain.time += 24 * 3_600_000;
  assert.deepEqual(await net.lookup(acme.address, "wages"), { status: "unused" });
  await assert.rejects(net.pay(acme, wages), { code: "insufficient_balance" });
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

test("a payment waits for block 1, unless the chain makes no empty blocks", async (t) => {
  const [chain, net] = await start(t, { timeout: 60_000 });
  chain.protocol = 2;
  await assert.rejects(net.pay(acme, wages), { code: "unavailable" });
  chain.maxIdleMs = 0;
  await assert.rejects((await chain.connect()).pay(acme, wages), { code: "unknown_kind", message: /no empty blocks/ });

  let requests = 0;
  chain.before = () => {
    if (++requests === 4) chain.protocol = 4;
  };
  await net.pay(acme, wages);
  assert.deepEqual(chain.sent.map(({ name }) => name), [payment("wages").name]);
});

test("a lookup is one request", async (t) => {
  const [chain, net] = await startKnown(t);
  chain.final.push(payment("wages"), cancellation("rent"), dealOfRun("half", 1), dealOfRun("stopped", 1), cancellation("stopped"));
  chain.final.push(dealOfRun("whole", 2), dealOfRun("whole", 1));
  Object.assign(chain, { isPruned: true, pending: [payment("tax"), dealOfRun("begun", 1)] });
  const at = (name: string, height: number) => ({ name, id: idOf(chain.final[height - 1]!), height });

  const expected = {
    wages: { status: "paid", ...at("wages", 1) },
    rent: { status: "cancelled", ...at("rent", 2) },
    half: { status: "partly paid", ...at("half", 3) },
    stopped: { status: "partly paid", stopped: true, ...at("stopped", 5) },
    whole: { status: "paid", ...at("whole", 7) },
    tax: { status: "pending", name: "tax", id: idOf(payment("tax")) },
    begun: { status: "pending", name: "begun#1", id: idOf(dealOfRun("begun", 1)) },
    other: { status: "unused" },
  };
  for (const [name, status] of Object.entries(expected)) assert.deepEqual(await net.lookup(acme.address, name), status);
  assert.deepEqual(steps(chain), Array(8).fill("tickets"));

  chain.protocol = 2;
  assert.match((await net.lookup(acme.address, "other")).reason!, /protocol version/);
  chain.before = () => assert.fail();
  assert.equal((await net.lookup(acme.address, "other")).status, "unknown");
});

test("a cancellation is one transaction, which outbids a pending payment", async (t) => {
  const [chain, net] = await start(t);
  chain.pending = [payment("pending")];
  for (const once of ["free", "free", "pending"]) await net.cancel(acme, { once });

  const expected = [[cancellation("free").name, 1000n], [cancellation("pending").name, 2200n]];
  assert.deepEqual(chain.sent.map(({ name, fee }) => [name, fee]), expected);
  await assert.rejects(net.pay(acme, { ...wage, once: "free" }), { code: "cancelled" });
});

test("a cancellation stops a run, and says that some of it is paid", async (t) => {
  const [chain, net] = await start(t);
  const partly = { code: "already_paid", message: /partly paid.*rest of the run is cancelled/ };
  chain.final.push(dealOfRun("begun", 1));
  for (let i = 0; i < 2; i++) await assert.rejects(net.cancel(acme, { once: "begun" }), partly);
  assert.equal(chain.sent.length, 1);

  chain.before = (path) => {
    if (path.startsWith("/transactions")) chain.final.push(dealOfRun("overtaking", 1));
  };
  await assert.rejects(net.cancel(acme, { once: "overtaking" }), partly);
});

test("one file cancels a name", async (t) => {
  const [chain, net] = await start(t);
  const warn = t.mock.method(console, "warn", () => {});
  const name = { once: "wages", for: acme.address };
  const files = await net.proposeCancellations(name);
  assert.deepEqual([...files, await net.proposeCancellation(name)].map(({ tx }) => tx.name), Array(2).fill(cancellation("wages").name));
  assert.equal(warn.mock.callCount(), 0);

  await net.send(await net.approve(acme, files[0]!));
  assert.deepEqual(await net.proposeCancellations(name), []);
  await assert.rejects(net.proposeCancellation(name), { code: "cancelled" });

  chain.final.push(payment("paid"));
  await assert.rejects(net.proposeCancellations({ ...name, once: "paid" }), { code: "already_paid" });
  await assert.rejects(net.send(await approvedFile(cancellation("paid"), "paid")), { code: "already_paid" });
});

test("a deal of a run is sent unless the name's record has other content", async (t) => {
  const [chain, net] = await start(t);
  const send = async (run: string) => net.send(await approvedFile(dealOfRun(run, 2), `${run}#2`), { once: run });
  chain.final.push(dealOfRun("same", 1), dealOfRun("edited", 1, new Uint8Array(16)), dealOfRun("stopped", 1), cancellation("stopped"));

  assert.deepEqual([(await send("same")).earlier, (await send("same")).earlier], [false, true]);
  await assert.rejects(send("edited"), { code: "other_payment" });
  await assert.rejects(send("stopped"), { code: "cancelled" });
  assert.equal(chain.sent.length, 1);

  await assert.rejects(net.send(await approvedFile(payment("single#1"), "single#1"), { once: "single" }), { code: "other_payment" });
});
