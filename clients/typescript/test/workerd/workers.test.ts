// A call that waits for a dropped one never ends, so such a fault shows as the time limit of the whole run.
import assert from "node:assert/strict";
import { test } from "node:test";

import { euro } from "../fake-chain.ts";
import { type Compatibility, Worker } from "./runtime.ts";
import type { Call } from "./shop.ts";

const compatibilities: Compatibility[] = [
  { date: "2024-09-23", flags: ["nodejs_compat"] }, // it has `process`, and refuses the option `cache`
  { date: "2026-06-01", flags: ["nodejs_compat"] },
  { date: "2026-06-01", flags: [] },
];

const order = (number: number, asset = euro): Call => ({ op: "pay", name: `order-${number}`, asset });
const including = (part: string) => (path: string) => path.includes(part);

for (const compatibility of compatibilities) {
  const setting = [compatibility.date, ...compatibility.flags].join(" with ");

  for (const [kind, asset] of [["no outbox", euro], ["an outbox", "POS"]]) {
    test(`${setting}: concurrent requests pay with ${kind} on one connection`, async (t) => {
      const worker = await Worker.start(t, compatibility);
      assert.equal(await worker.call(order(0, asset)), "paid");

      const results = await Promise.all(Array.from({ length: 16 }, (_, i) => worker.call(order(i + 1, asset))));
      assert.deepEqual(results, Array(16).fill("paid"));
      assert.equal(new Set(worker.chain.final.map(({ nonce }) => nonce)).size, 17);
      assert.deepEqual(worker.chain.requests.filter((path) => /\/(tickets|transactions)$/.test(path)).length, 1); // the first read
    });
  }

  for (const step of ["/status", "/accounts/", "/assets/", "/transactions"]) {
    test(`${setting}: a payment that is dropped at ${step} does not hold up the next`, async (t) => {
      const worker = await Worker.start(t, compatibility);
      assert.equal(await worker.drop(order(1), including(step)), "left");
      assert.equal(await worker.call(order(2)), "paid");
    });
  }

  test(`${setting}: a payment that is dropped while it is sent is pending`, async (t) => {
    const worker = await Worker.start(t, compatibility);
    await worker.drop(order(1), including("/transactions"));
    assert.equal(await worker.call({ op: "lookup", name: "order-1" }), "pending");
  });

  test(`${setting}: a dropped check of a node does not hold up the next refusal`, async (t) => {
    const worker = await Worker.start(t, compatibility);
    const { chain } = worker;
    chain.before = (path) => assert.ok(!path.includes("/transactions"));
    const isRefused = () => chain.requests.some(including("/transactions"));

    assert.equal(await worker.drop(order(1), (path) => isRefused() && path.includes("/status")), "left");
    assert.match(await worker.call(order(2)), /^(unauthorized|not_known)$/); // the latter if a node was late
  });

  test(`${setting}: dropped reads do not use up the limit of requests`, async (t) => {
    const worker = await Worker.start(t, compatibility);
    for (let i = 0; i < 2 * 64; i++) await worker.drop({ op: "account" }, including("/accounts/"));
    assert.equal(await worker.call({ op: "account" }), "read");
  });
}
