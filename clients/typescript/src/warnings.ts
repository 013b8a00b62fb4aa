// The warnings of "Warnings" in docs/client-rules.md. They go to console.warn.
import { warn } from "./arguments.js";
import type { Nodes } from "./nodes.js";
import type { Paid } from "./outcome.js";
import type { Connection } from "./payment.js";
import { Recent } from "./recent.js";
import { isWorkerd } from "./runtime.js";

/** How long a warning waits for the date of a block, in milliseconds. */
const dateTimeLimit = 5_000;

/** The dates of blocks by height, so that the warnings of many payments in one block need one request. */
const dates = new WeakMap<Nodes, Recent<number, Promise<string>>>();

/** A name was not paid, because the payment of another name counts for it. */
export async function warnOfAlias(connection: Connection, name: string, alias: string, { height }: Paid): Promise<void> {
  const fact = `it is the same payment as ${quote(alias)}, which was paid ${await whenPaid(connection, height)}`;
  warn(`nothing was paid for ${quote(name)}: ${fact}`);
}

export function warnOfOneTicket(name: string): void {
  const fact = `the file cancels only one ticket of ${quote(name)}, so a run of that name that is under way can still be paid`;
  warn(`${fact}. To prevent that, use \`proposeCancellations\``);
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
