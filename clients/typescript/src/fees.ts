// What a transaction has to pay in fees, and whether its sender can afford it.
import { formatFixed, posDecimals } from "./amount.js";
import type { Account } from "./answers.js";
import type { Terms } from "./chain.js";
import { PosnetError } from "./errors.js";
import type { Order } from "./order.js";
import { paymentsOf, weightOf } from "./parts.js";
import type { Sendable } from "./signed.js";
import { cancelsTicket } from "./ticket.js";
import type { Body } from "./transaction.js";

/** The fee per weight of an order, while `pending` waits with its ticket. A cancellation outbids a payment. */
export function feeRate({ cancels }: Order, terms: Terms, pending: Body | undefined): bigint {
  const outbids = cancels && pending && !cancelsTicket(pending);
  if (!outbids) return minFeeOf(terms);
  return raisedFee(pending.fee, minFeeOf(terms)) || 1n; // a fee of 0 displaces nothing
}

/** The fee with which to sign again after `fee_too_low`. A pool replaces a transaction only for 10 % more. */
export function raisedFee(fee: bigint, minFee: bigint): bigint {
  const replacing = fee + (fee + 9n) / 10n;
  return minFee > replacing ? minFee : replacing;
}

/** It is false for a file, which cannot be signed again. */
export function isBelowMinimum({ body, request }: Sendable, terms: Terms): boolean {
  return "tx" in request && body.fee < minFeeOf(terms) * weightOf(body, request.approvals?.length ?? 0);
}

/** Explains `insufficient_balance`, if the sender's POS do not suffice. `key` is the address of the signer. */
export function lackOfFunds({ address, balance }: Account, tx: Body, key: string): PosnetError | undefined {
  const spent = paymentsOf(tx).filter(({ from, asset }) => from === address && asset === 0n);
  const cost = spent.reduce((sum, { amount }) => sum + amount, tx.fee);
  if (balance >= cost) return undefined;

  const [has, needs] = [balance, cost].map((amount) => `${formatFixed(amount, posDecimals)} POS`);
  const hint = balance === 0n && address === key ? ". If this key signs for another account, name that in `for`" : "";
  return new PosnetError("insufficient_balance", `${address} has ${has}, but the payment and its fee need ${needs}${hint}`);
}

function minFeeOf({ minFee }: Terms): bigint {
  return BigInt(minFee ?? 0);
}
