// The arguments of a payment, and what the payments of one connection share.
import { units } from "./amount.js";
import { asAddress, asMemo } from "./arguments.js";
import type { InFlight } from "./in-flight.js";
import type { KnownAssets } from "./known-assets.js";
import type { Nodes } from "./nodes.js";
import { type CallOptions, callOptions, type OutboxOption } from "./options.js";
import { indexPrefix, type Outbox } from "./outbox.js";
import type { SharedReads } from "./shared-reads.js";
import type { SharedSubmissions } from "./shared-submissions.js";
import type { Contents } from "./transaction.js";

export interface Payment extends CallOptions, OutboxOption {
  /** The address that is paid. */
  to: string;
  /** A string is in POS, such as "1.5"; a bigint is in base units, as in answers. Other assets need a bigint. */
  amount: string | bigint;
  /** At most 128 bytes. It names the invoice that is paid. Without a memo, the name does. */
  memo?: string | undefined;
  /** The name of this payment, such as "order-4711". An account pays it once, however often and from wherever you ask. */
  once: string;
  /** Pays even if another name has paid the invoice: the same payer, payee, asset and memo. */
  again?: boolean | undefined;
  /** "POS", or an ID such as "EURB.812.3". */
  asset: string;
  /** The account that pays, if it is not the signer's address. The key alone must suffice. */
  for?: string | undefined;
}

export const paymentOptions = ["once", "to", "asset", "amount", "memo", "for", "again", "outbox", ...callOptions] as const;

/** What the payments of one connection share. */
export interface Connection {
  nodes: Nodes;
  inFlight: InFlight;
  reads: SharedReads;
  submissions: SharedSubmissions;
  assets: KnownAssets;
  /** Whether block 1 comes without a transaction. */
  makesEmptyBlocks: boolean;
  /** How long a call tries, in milliseconds. */
  timeout: number;
  /** The outbox of calls that name none. */
  outbox?: Outbox | undefined;
  /** Ends the requests and pauses of one call, which has its own copy of the connection. */
  signal?: AbortSignal | undefined;
}

export function checkName(name: string): void {
  if (typeof name !== "string" || name.trim() === "") {
    throw new TypeError('give the payment a name of its own in `once`, such as "order-4711"');
  }
  if (name.startsWith(indexPrefix)) {
    throw new TypeError(`names that begin with "${indexPrefix}" are reserved: choose another name`);
  }
}

export function contentsOf({ to, amount, memo }: Payment): Contents {
  const value = units(amount);
  if (value === 0n) throw new RangeError("the amount is 0: pay at least 0.000001 POS");

  return { kind: "transfer", to: asAddress("to", to), amount: value, memo: asMemo(memo) };
}
