// The warnings of "Warnings" in docs/client-rules.md. They go to console.warn.
import type { ApprovalFile } from "./approval-file.js";
import { warn } from "./arguments.js";
import { reason } from "./errors.js";
import type { Nodes } from "./nodes.js";
import type { Order } from "./order.js";
import type { Paid } from "./outcome.js";
import { paymentsOf } from "./parts.js";
import type { Connection } from "./payment.js";
import { Recent } from "./recent.js";
import { isWorkerd } from "./runtime.js";
import { cancelsTicket } from "./ticket.js";

/** How long a warning waits for the date of a block, in milliseconds. */
const dateTimeLimit = 5_000;

/** The dates of blocks by height, so that the warnings of many payments in one block need one request. */
const dates = new WeakMap<Nodes, Recent<number, Promise<string>>>();

/** The connections that have warned of implied POS, which each does once. */
const warnedOfPOS = new WeakSet<Nodes>();

export function warnIfPOSIsImplied(nodes: Nodes, { name, impliesPOS }: Order): void {
  if (!impliesPOS || warnedOfPOS.has(nodes)) return;

  warnedOfPOS.add(nodes);
  const remedy = 'To pay another asset, give its name; `asset: "POS"` omits this warning';
  warn(`${quote(name)} pays POS, because it names no asset. ${remedy}`);
}

export function warnBeforeFirstBlock(name: string): void {
  const fact = `${quote(name)} gets no ticket before the chain's first block, so only this outbox knows the name`;
  warn(`${fact}. Repeat it only with this outbox`);
}

/** A name was not paid, because the payment of another name counts for it. */
export async function warnOfAlias(connection: Connection, name: string, alias: string, { height }: Paid): Promise<void> {
  const fact = `it is the same payment as ${quote(alias)}, which was paid ${await whenPaid(connection, height)}`;
  const remedy = "repeat it under a name that differs in more than a final #1 or white space";
  warn(`nothing was paid for ${quote(name)}: ${fact}. If it is a separate payment, ${remedy}`);
}

/** Only the chain knows a name for which the caller has not asked for a ticket. */
export async function warnOfOtherOutbox(connection: Connection, name: string, { height }: Paid): Promise<void> {
  const fact = `that name was paid ${await whenPaid(connection, height)}, with another outbox`;
  const remedy = "Give a new payment a new name. If this is a repetition, `ticket: true` omits this warning";
  warn(`nothing was paid for ${quote(name)}: ${fact}. ${remedy}`);
}

export function warnOfUnusedTicket(name: string, refusal: unknown): void {
  const fact = `the ticket of ${quote(name)} is still unused, so an approval file that has lost that name can be paid`;
  warn(`${fact}. To prevent that, cancel that name too: ${reason(refusal)}`);
}

export function warnOfUncancelledTicket(name: string, other: string, status: string): void {
  const fact = `${quote(name)} may be only partly cancelled: the ticket of ${quote(other)} is ${status}`;
  warn(`${fact}, and an open ticket can still pay. Cancel the name again before you pay under another`);
}

export function warnOfOneTicket(name: string): void {
  const fact = `the file cancels only one ticket of ${quote(name)}, so a payroll's file that has lost its name can be paid`;
  warn(`${fact}. To prevent that, use \`proposeCancellations\``);
}

export function warnIfNameless(file: ApprovalFile, name: string | undefined): void {
  if (name || paymentsOf(file.tx).length === 0 || cancelsTicket(file.tx)) return;

  const fact = "has no name, so it is not checked whether that was paid with another ticket";
  warn(`the file of transaction ${file.id} ${fact}. To check that, approve it with the option \`once\``);
}

async function whenPaid({ nodes, signal }: Connection, height: number): Promise<string> {
  const known = dates.get(nodes) ?? new Recent(1024);
  if (!isWorkerd()) dates.set(nodes, known);
  const date = await (known.get(height) ?? known.set(height, readDate(nodes, height, signal).catch(() => "")));
  return date ? `on ${date} in block ${height}` : `in block ${height}`;
}

/** It is "" if no node shows the block. A date is not worth waiting for a node that is down, so there is one round. */
async function readDate(nodes: Nodes, height: number, signal?: AbortSignal): Promise<string> {
  const read = (block: unknown): string => new Date((block as { time: string }).time).toISOString();
  const request = { path: `/blocks/${height}`, read, deadline: Date.now() + dateTimeLimit, signal };
  for await (const reply of nodes.round(request, 0)) {
    if (reply.kind === "answer") return reply.answer;
  }
  return "";
}

function quote(name: string): string {
  return JSON.stringify(name);
}
