// Converts the JSON of nodes to the types that callers get. Each `read` function throws if an answer is malformed.
import type * as api from "./api.js";
import type { Question } from "./chain.js";

/** Amounts in answers are bigints of base units. */
export type Tx = Omit<api.Tx, "amount" | "fee"> & { amount: bigint; fee: bigint };
export type HistoryTx = Omit<api.HistoryTx, "tx"> & { tx: Tx };
export type HistoryPage = Omit<api.HistoryPage, "transactions"> & { transactions: HistoryTx[] };
export type Account = Omit<api.Account, "balance" | "stake"> & {
  balance: bigint;
  /** Its stake: the current value, uncollected rewards, and the amount that is returning to the balance. */
  stake: { bonded: bigint; earned: bigint; leaving: bigint };
};

/** Store `id` together with what you did for the event, and pass it as `cursor` to resume. */
export type Event =
  | { id: string; event: "tx"; data: HistoryTx }
  | { id: string; event: "block"; data: api.BlockSummary }
  /** Nothing happened up to here. */
  | { id: string; event: "position" };

export interface EventPage {
  events: Exclude<Event, { event: "position" }>[];
  next: string;
}

/** Throws unless a part of an answer is valid. */
export function expect(valid: unknown, part: string): asserts valid {
  if (!valid) throw new Error(`invalid ${part}`);
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function isCursor(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}

export function accountQuestion(address: string): Question<Account> {
  return {
    path: `/accounts/${address}`,
    read: (json) => readAccount(json, address),
    heightOf: (account) => account.height,
    accountOf: (account) => account,
  };
}

export function readAccount(json: unknown, address: string): Account {
  const account = json as api.Account;
  expect(account.address === address.toLowerCase(), "address");
  expect([account.height, account.nonce, account.nextNonce].every(isCount), "height or nonce");

  const { bonded, earned = "0", leaving = "0" } = account.stake;
  const stake = { bonded: BigInt(bonded), earned: BigInt(earned), leaving: BigInt(leaving) };
  return { ...account, balance: BigInt(account.balance), stake };
}

export function readHistoryPage(json: unknown): HistoryPage {
  const page = json as api.HistoryPage;
  expect(isCount(page.height) && isCursor(page.resume), "position");
  return { ...page, transactions: page.transactions.map(withAmounts) };
}

export function readEventPage(json: unknown): EventPage {
  const page = json as api.EventPage;
  expect(isCursor(page.next), "position");

  const events: EventPage["events"] = [];
  for (const { id, event, data } of page.events) {
    expect(isCursor(id) && isCount(data.height), "event");
    if (event === "tx") events.push({ id, event, data: withAmounts(data as unknown as api.HistoryTx) });
    if (event === "block") events.push({ id, event, data: data as unknown as api.BlockSummary });
  }
  return { events, next: page.next };
}

function withAmounts(entry: api.HistoryTx): HistoryTx {
  return { ...entry, tx: { ...entry.tx, amount: BigInt(entry.tx.amount), fee: BigInt(entry.tx.fee) } };
}
