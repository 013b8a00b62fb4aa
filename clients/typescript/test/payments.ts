// The accounts, transactions, files and outboxes of the tests of names.
import type { TestContext } from "node:test";

import { ApprovalFile, Key, type Network, type Outbox } from "../dist/index.js";
import { encodeField, fieldOf, withoutField } from "../dist/name-field.js";
import { cancellationOrder, paymentOrder } from "../dist/order.js";
import { sign, signApproval } from "../dist/signed.js";
import { ticketFor } from "../dist/ticket.js";
import { type Body, idOf } from "../dist/transaction.js";
import { FakeChain, genesisHash } from "./fake-chain.ts";

export const [acme, bob, carol, dan] = [1, 2, 3, 4].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key, Key, Key];
export const wage = { to: bob.address, amount: 5n, asset: "POS" };
export const wages = { ...wage, once: "wages" };
export const proposal = { once: "wages", for: acme.address, parts: [wage] };
export const terms = { fee: 2000n, validUntil: BigInt(Date.now() + 3_600_000) };
export const brokenSigner = { address: acme.address, sign: () => Promise.reject(new Error("the key service is down")) };

export function payment(once: string, changes: object = {}): Body {
  return { ...paymentOrder(genesisHash, acme.address, { ...wage, once, ...changes }).want, ...terms };
}

export function cancellation(once: string): Body {
  return { ...cancellationOrder(genesisHash, acme.address, { once }).want, ...terms };
}

/** As releases up to 0.11.0 signed them. */
export const nameless = {
  payment: (once: string, changes: object = {}) => withoutField(payment(once, changes)),
  cancellation: (once: string) => withoutField(cancellation(once)),
};

/** A deal, counted from 1, of a run of two. */
export function dealOfRun(run: string, number: number, content = new Uint8Array(16).fill(7)): Body {
  const field = { ...fieldOf(payment(run))!, content, deals: 2n, reference: new Uint8Array(), also: 0n };
  return { ...payment(run), nonce: ticketFor(genesisHash, `${run}#${number}`), name: encodeField(field) };
}

export async function approvedFile(tx: Body, name?: string): Promise<ApprovalFile> {
  return new ApprovalFile(genesisHash, tx, [await signApproval(acme, genesisHash, acme.address, idOf(tx), Infinity)], name);
}

/** An outbox in which an earlier release has stored these transactions. */
export async function outboxWith(held: Record<string, Body>): Promise<Outbox> {
  const rows = new Map<string, string>();
  for (const [name, tx] of Object.entries(held)) rows.set(name, JSON.stringify((await sign(acme, genesisHash, tx, Infinity)).request));
  return { get: (name) => rows.get(name) };
}

/** A connection that has read nothing yet. */
export async function start(t: TestContext, options?: object): Promise<[FakeChain, Network]> {
  const chain = new FakeChain(t);
  return [chain, await chain.connect(options)];
}

/** A connection that knows the chain, so that a payment begins with its submission. */
export async function startKnown(t: TestContext, options?: object): Promise<[FakeChain, Network]> {
  const [chain, net] = await start(t, options);
  await net.account(acme.address);
  chain.requests.length = 0;
  return [chain, net];
}

/** The verdicts must not depend on which of the two a call has. */
export const connections = Object.entries({ "a new connection": start, "a connection that knows the chain": startKnown });

/** Leaves a payment with an unknown outcome. No node shows it. */
export async function leaveInFlight(chain: FakeChain, call: () => Promise<unknown>): Promise<void> {
  chain.stall = () => ({});
  const code = await call().catch((error) => error.code);
  if (code !== "not_known") throw new Error(`a stalled payment has ended with ${code}, not with not_known`);
  chain.stall = undefined;
}
