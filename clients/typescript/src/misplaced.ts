// Options that a caller has put where another method would take them. JavaScript does not notice that, and neither does
// TypeScript after a spread. Each is honoured if its meaning is clear, and refused if ignoring it gives a wrong result.
// A field that only shares its name with an option, such as `from: "warehouse"`, is left alone.
import { units } from "./amount.js";
import { asObject, warnOfEmptyOptions, wrongType } from "./arguments.js";
import { assetNumber } from "./asset.js";
import { PosnetError } from "./errors.js";
import { type Deal, normalised, type Part } from "./order.js";
import type { Outbox } from "./outbox.js";
import { type EncodedPart, paymentsOf } from "./parts.js";
import { type Body, longestExpiry } from "./transaction.js";

type Fields = Record<string, unknown>;

/** The outbox of a call: its argument, else one among its options, else that of the connection. */
export function outboxOf(given: Outbox | undefined, places: object[], usual: Outbox | undefined): Outbox | undefined {
  if (given && typeof given.get !== "function") throw wrongType("outbox", given, "one such as fileOutbox(directory)");
  if (given) return given;

  const values = valuesOf("outbox", places);
  const outbox = values.find(isOutbox) ?? usual;
  if (!outbox && values.some((value) => typeof value === "string")) {
    throw misplaced("outbox", "pass an outbox, such as fileOutbox(directory), as the last argument");
  }
  return outbox;
}

export function isOutbox(value: unknown): value is Outbox {
  const { get, put } = (value ?? {}) as Fields;
  return typeof get === "function" && typeof put === "function";
}

export function signalIn(...places: object[]): AbortSignal | undefined {
  return valuesOf("signal", places).find((value) => value instanceof AbortSignal);
}

/** The validity that is asked for, in milliseconds from now: the least of each `validFor` and `validUntil`. */
export function validityIn(...places: object[]): number | undefined {
  const durations = valuesOf("validFor", places).filter((value) => typeof value === "number");
  const least = Math.min(...durations, expiryIn(...places) - Date.now());
  return least === Infinity ? undefined : least;
}

/** The earliest `validUntil` in Unix milliseconds, or Infinity. */
export function expiryIn(...places: object[]): number {
  const dates = valuesOf("validUntil", places).filter((value) => value instanceof Date);
  return Math.min(...dates.map((date) => date.getTime()));
}

/** Refuses a validity that a transaction would outlast if this client chose its expiry. */
export function checkValidity(...places: object[]): void {
  if ((validityIn(...places) ?? Infinity) >= longestExpiry) return;
  throw new TypeError("`validFor` and `validUntil` cannot shorten the validity of this call's transaction: use propose");
}

export function checkChain(genesisHash: string, ...places: object[]): void {
  const isOther = (value: unknown) =>
    typeof value === "string" && /^[0-9a-f]{64}$/i.test(value) && value.toLowerCase() !== genesisHash;
  if (valuesOf("genesisHash", places).some(isOther)) {
    throw new PosnetError("other_chain", `the nodes belong to the chain ${genesisHash}: give genesisHash to connect`);
  }
}

/** Refuses a `from` that is not the account for which a call acts. */
export function checkFrom(options: object, account: string): void {
  if (isOtherAccount((options as Fields).from, account)) throw misplaced("from", "name the account in `for`");
}

export function checkPayment(payment: object, sender: string): void {
  checkFrom(payment, sender);
  if (partsIn(payment).length > 0) throw misplaced("parts", "use payDeal");
}

export function checkDeal(deal: Deal, sender: string): void {
  if (deal.parts.some(({ from }) => from === undefined)) checkFrom(deal, sender);

  const to = addressOf((deal as Partial<Part>).to);
  if (to && deal.parts.every((part) => isOtherAccount(part.to, to))) throw misplaced("to", "put each payment in `parts`");

  for (const [i, part] of deal.parts.entries()) {
    const { for: account, once } = part as Partial<Deal>;
    const refuse = (option: string, advice: string) => misplaced(option, advice, `in part ${i + 1}`);

    if (isOtherAccount(account, part.from ?? sender)) throw refuse("for", "name its giver in `from`");
    if (typeof once === "string" && once !== deal.once) throw refuse("once", "only the whole deal has a name");
    if (partsIn(part).length > 0) throw refuse("parts", "list all payments in the deal's `parts`");
  }
}

/** Completes the first argument of a proposal with those of its fields that are among the options. */
export function withOptions<T extends object>(proposal: T, options: object, fields: (keyof T & string)[]): T {
  asObject("options", options);
  const moved: Fields = {};
  for (const field of fields) {
    const [own] = valuesOf(field, [proposal]);
    const [other] = valuesOf(field, [options]);
    const differs = own !== undefined && other !== undefined && (addressOf(own) ?? own) !== (addressOf(other) ?? other);
    if (differs) throw misplaced(field, "the first argument has another value");
    moved[field] = own ?? other;
  }
  return { ...proposal, parts: (proposal as Fields).parts, ...moved }; // a spread does not copy a class's getter
}

/** Refuses a transaction that lacks a payment which the options of an approval describe. */
export function checkExpected(options: object, tx: Body): void {
  const { asset } = options as Fields;
  const parts: Fields[] = partsIn(options).map((part) => ({ asset, ...part }));
  const payments = paymentsOf(tx);

  for (const expected of parts.length > 0 ? parts : [options as Fields]) {
    const describesPayment = addressOf(expected.to) || expected.asset || typeof expected.amount === "bigint";
    if (describesPayment && !payments.some((payment) => matches(expected, payment))) {
      throw new PosnetError("other_payment", "the file does not pay what the options say: read it with `parts`");
    }
  }
}

/** The options of a list, with `account` and `asset` read as their plurals. */
export function withPlurals<T extends object>(options: T): T {
  const plurals: Fields = {};
  for (const singular of ["account", "asset"]) {
    const [one] = valuesOf(singular, [options]);
    const [many] = valuesOf(`${singular}s`, [options]);
    if (typeof one === "string" && many === undefined) plurals[`${singular}s`] = one === "*" ? one : [one];
  }
  return Object.keys(plurals).length > 0 ? { ...options, ...plurals } : options;
}

/** The options of other lists, each with the test of whether it would change what a list yields. */
const filters = {
  assets: ({ assets }: Fields) => assets === "*" || (Array.isArray(assets) && assets.some((asset) => asset !== "POS")),
  direction: ({ direction }: Fields) => direction === "in" || direction === "out",
  fromHeight: ({ fromHeight, cursor }: Fields) => typeof fromHeight === "number" && !cursor,
  order: ({ order }: Fields) => order === "desc",
  since: ({ since, cursor, fromHeight }: Fields) => since instanceof Date && !cursor && fromHeight === undefined,
  until: ({ until }: Fields) => until instanceof Date,
};

/** Refuses the filters that a list does not have, and warns of empty ones. */
export function checkFilters(method: string, options: object, lacks: (keyof typeof filters)[]): void {
  warnOfEmptyOptions(options);
  const fields = withPlurals(options) as Fields;
  const filter = lacks.find((name) => filters[name](fields));
  if (!filter) return;

  throw misplaced(filter, filter === "direction" ? "use history, or filter the results" : "use entries", `in ${method}`);
}

function matches({ to, asset, amount }: Fields, payment: EncodedPart): boolean {
  if (isOtherAccount(to, payment.to)) return false;
  if (typeof asset === "string" && assetNumber(asset) !== payment.asset) return false;

  const hasAmount = typeof amount === "bigint" || (typeof amount === "string" && payment.asset === 0n);
  return !hasAmount || units(amount) === payment.amount;
}

function partsIn(options: object): Fields[] {
  const { parts } = options as Fields;
  return Array.isArray(parts) ? (parts as Fields[]).filter((part) => addressOf(part?.to)) : [];
}

function valuesOf(field: string, places: object[]): unknown[] {
  const values = places.map((place) => (place as Fields | undefined)?.[field]);
  return values.filter((value) => value !== undefined && value !== null && value !== "");
}

function isOtherAccount(value: unknown, account: string): boolean {
  const address = addressOf(value);
  return address !== undefined && address !== addressOf(account);
}

function addressOf(value: unknown): string | undefined {
  if (typeof value !== "string") return undefined;

  try {
    return normalised(value);
  } catch {
    return undefined;
  }
}

function misplaced(option: string, advice: string, where = "here"): TypeError {
  return new TypeError(`\`${option}\` would have no effect ${where}: ${advice}`);
}
