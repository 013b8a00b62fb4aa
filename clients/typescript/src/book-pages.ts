// Converts pages of entries and balances. Each `read` function throws if a page is malformed.
import { expect, isCount, isCursor } from "./answers.js";
import type * as api from "./api.js";

/** One change of one account's balance of one asset, in signed base units. Later versions add kinds and assets. */
export type Entry = Omit<api.Entry, "amount"> & { amount: bigint };
/** Store `next` and `blockHash` together with what you did for the entries, and pass both to resume. */
export type EntryPage = Omit<api.EntryPage, "entries"> & { entries: Entry[] };
export type Balance = Omit<api.Balance, "amount"> & { amount: bigint };
export type BalancePage = Omit<api.BalancePage, "balances"> & { balances: Balance[] };

export function readAscendingPage(json: unknown): Required<EntryPage> {
  const page = readEntryPage(json);
  expect(isCursor(page.next), "position");
  return { ...page, next: page.next };
}

/** The last page of a descending list has no `next`. */
export function readEntryPage(json: unknown): EntryPage {
  const page = json as api.EntryPage;
  expect(isCount(page.height) && isCount(page.firstHeight) && isCursor(page.blockHash), "block");
  expect(page.more === false || isCursor(page.next), "position");
  return { ...page, entries: page.entries.map(withAmount) };
}

export function readBalancePage(json: unknown): BalancePage {
  const page = json as api.BalancePage;
  expect(isCount(page.height), "height");
  return { ...page, balances: page.balances.map(withAmount) };
}

function withAmount<T extends { amount: string }>(row: T): Omit<T, "amount"> & { amount: bigint } {
  expect(typeof row.amount === "string" && /^-?\d+$/.test(row.amount), "amount");
  return { ...row, amount: BigInt(row.amount) };
}
