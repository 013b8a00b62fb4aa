import assert from "node:assert/strict";
import { test } from "node:test";

import type { Network, PosnetError } from "../dist/index.js";
import { FakeChain } from "./fake-chain.ts";
import { acme, approvedFile, nameless, outboxWith, payment, wages } from "./payments.ts";

function unknownBecause(reason: string): (error: PosnetError) => boolean {
  return ({ code, message }) => code === "not_known" && message.endsWith(`; a node last reported: ${reason}`);
}

const file = await approvedFile(payment("wages"), "wages");
const outbox = await outboxWith({ wages: { ...nameless.payment("wages"), nonce: 1n } });
const paths: Record<string, (net: Network) => Promise<unknown>> = {
  "a stored ordinary nonce": (net) => net.pay(acme, wages, outbox),
  "a ticket": (net) => net.pay(acme, wages),
  "a file": (net) => net.send(file),
  "a cancellation": (net) => net.cancel(acme, { once: "wages" }),
};

for (const [path, call] of Object.entries(paths)) {
  test(`an unknown outcome of ${path} has the last reason of a node`, async (t) => {
    const chain = new FakeChain(t);
    const reasons = [{ delay: `halted\x1b\n${"é".repeat(5000)}`, missingNonces: [1, 2, 3, 4, 5, 6, 7] }];
    chain.stall = () => reasons.pop() ?? { delay: 7, missingNonces: "malformed" };

    const missing = "it waits for transactions of the same account that are missing, with nonce";
    const reason = `halted\\u{1b}\\u{a}${"é".repeat(492)}; ${missing} 1, 2, 3, 4, 5 and 2 more: send them first`;
    await assert.rejects(call(await chain.connect()), unknownBecause(reason));
  });
}

test("an aborted call has the last reason of a node", async (t) => {
  const chain = new FakeChain(t);
  const controller = new AbortController();
  const abortAtSubmission = (path: string) => {
    if (!path.startsWith("/transactions")) return;
    controller.abort();
    chain.stall = undefined;
  };
  chain.stall = () => {
    chain.before = abortAtSubmission;
    return { delay: "halted" };
  };

  const abortable = { ...wages, signal: controller.signal };
  await assert.rejects((await chain.connect()).pay(acme, abortable), unknownBecause("halted"));
});

for (const [reason, status] of Object.entries({
  "it waits at a node whose disk is full: why": { warnings: [{ reason: "DiskFull", message: "why" }] },
  "it waits at a node that hangs: why": { warnings: [{ reason: "LoopStuck", message: "why" }] },
  "it waits for the chain, which has halted: why": { warnings: [{ reason: "ChainHalted", message: "why" }] },
  "it waits for a recovery of the chain: why": { warnings: [{ reason: "Recovering", message: "why" }] },
  "it waits for the end of a recovery: 120 empty blocks are left": { recovery: { emptyBlocksLeft: 120 } },
  "it waits at a private node, which passes it on only when it hears a quorum of validators":
    { privacy: {}, onlineStake: "2", totalStake: "3" },
})) {
  test(`a wait for the payment of another machine reports that ${reason}`, async (t) => {
    const chain = new FakeChain(t);
    chain.pending = [payment("wages")];
    chain.status = status;

    const net = await chain.connect({ timeout: 300 });
    await assert.rejects(net.pay(acme, wages), unknownBecause(reason));
    assert.deepEqual(chain.sent, []);
  });
}

test("a private node hears the validators that are behind", async (t) => {
  const chain = new FakeChain(t);
  chain.pending = [payment("wages")];
  chain.status = { privacy: {}, onlineStake: "2", trailingStake: "1", totalStake: "3" };

  const net = await chain.connect({ timeout: 300 });
  const withoutReason = ({ code, message }: PosnetError) => code === "not_known" && !message.includes("a node last reported");
  await assert.rejects(net.pay(acme, wages), withoutReason);
});
