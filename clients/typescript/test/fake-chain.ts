import type { TestContext } from "node:test";

import { hexToBytes } from "@noble/hashes/utils.js";

import * as cbor from "../dist/cbor.js";
import { connect, type Network } from "../dist/index.js";
import { fieldOf } from "../dist/name-field.js";
import { paymentsOf, weightOf } from "../dist/parts.js";
import { isTicket } from "../dist/ticket.js";
import { type Body, bodyOf, decodeBody, fieldsOf, idOf } from "../dist/transaction.js";
import { FakeClock } from "./fake-clock.ts";
import { FakeLedger, tagIn, type TicketRecord } from "./fake-ledger.ts";

export const genesisHash = "ab".repeat(32);
export const euro = "EURB.812.3";
const issuer = "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89";

const withClock = new WeakSet<TestContext>();

/** One node in place of `fetch`. A transaction that it is sent is final after a wait, or else at the next request. */
export class FakeChain {
  protocol = 4;
  minFee = 1000n;
  /** Whether it shows no final transaction besides the records. */
  isPruned = false;
  balance = 1_000_000_000n;
  time = Date.now();
  maxIdleMs = 10_000;
  /** How many blocks it has besides one for each final transaction. */
  emptyBlocks = 0;
  /** The keys of accounts that have several, of which two must agree. */
  readonly keys = new Map<string, string[]>();
  final: Body[] = [];
  /** What waits with a ticket, and never becomes final by itself. */
  pending: Body[] = [];
  /** The path of each request. */
  readonly requests: string[] = [];
  /** The transactions that the node has accepted. */
  readonly sent: Body[] = [];
  /** Those that it has refused. */
  readonly refused: Body[] = [];
  /** Runs before each answer. The node refuses the request if it throws. */
  before: (path: string) => void = () => {};
  /** If set, transactions stay pending, and it returns further fields of the answer. */
  stall: (() => object) | undefined;
  status: object = {};

  readonly #test: TestContext;

  constructor(t: TestContext) {
    this.#test = t;
    t.mock.method(globalThis, "fetch", (url: string, init: RequestInit) => this.respond(new URL(url), init));
  }

  /** It also gives the test a clock that runs by itself. */
  connect(options: object = {}): Promise<Network> {
    if (!withClock.has(this.#test)) void new FakeClock(this.#test).run(this.#test);
    withClock.add(this.#test);
    return connect(["http://node.test"], { timeout: 600, token: "", ...options });
  }

  protected async respond(url: URL, init: RequestInit): Promise<Response> {
    const path = url.pathname.replace("/api/v1", "");
    const headers = { "X-Genesis-Hash": genesisHash, "X-Losses": "0" };
    this.requests.push(path);
    try {
      this.before(path);
    } catch {
      return Response.json({ error: { code: "unauthorized", message: "no" } }, { status: 401, headers });
    }
    const answer = this.#answer(path, init.body as string, url.searchParams);
    return Response.json(answer, { headers, status: "error" in answer ? 422 : 200 });
  }

  #answer(path: string, request: string, query: URLSearchParams): object {
    const [, kind, address = "", list, ticket] = path.split("/");
    const height = this.final.length + this.emptyBlocks;
    const tag = query.get("name") ?? undefined;
    if (tag && this.protocol < 4) return refusal("bad_parameter");

    if (kind === "genesis") return { params: { minFee: 1000, maxIdleMs: this.maxIdleMs } };
    if (kind === "params") return { height, supply: "7" };
    if (kind === "status") return this.status;
    if (kind === "invoices") return list ? this.#payment(address) : { height, invoices: this.#invoices(request) };
    if (kind === "transactions" && !address) return this.#submitAll(request);
    if (kind === "transactions") return { height, ...this.#submit(transactionIn(request), query.has("wait")) };
    if (kind === "assets") return { asset: euro, height, decimals: 2, issuer, limit: "0", outstanding: "0" };
    if (ticket) return this.#ticket(address, BigInt(ticket), tag);
    if (list) {
      const tickets = query.get("tickets")!.split(",").map((each) => this.#ticket(address, BigInt(each), tag));
      const unused = tickets.filter(({ status }) => status === "unused").map((each) => each.ticket);
      const records = tickets.filter(({ status }) => status !== "unused");
      return { account: this.#answer(`/accounts/${address}`, "", query), unused, records };
    }

    const nonce = this.final.filter((tx) => tx.from === address && !isTicket(tx.nonce)).length;
    const keys = this.keys.has(address) ? { pay: 2, admin: 2, keys: this.keys.get(address) } : undefined;
    const chain = { height, protocol: this.protocol, blockTime: new Date(this.time) };
    const funds = { balance: String(this.balance), stake: { bonded: "0" } };
    return { ...chain, ...funds, address, nonce, nextNonce: nonce + 1, minFee: String(this.minFee), keys };
  }

  #ticket(account: string, nonce: bigint, tag: string | undefined) {
    const record = new FakeLedger(this.final).record(account, nonce, tag);
    const pending = this.pending.find((tx) => tx.from === account && tx.nonce === nonce && (!tag || (tagIn(tx) ?? tag) === tag));

    const ticket = { account, ticket: Number(nonce), height: this.final.length + this.emptyBlocks };
    if (record) return { ...ticket, status: "used", usedBy: this.#showRecord(record, nonce) };
    return pending ? { ...ticket, status: "pending", pending: this.#show(pending) } : { ...ticket, status: "unused" };
  }

  #invoices(request: string): object[] {
    const { invoices, name } = JSON.parse(request) as { invoices: string[]; name: string };
    const ledger = new FakeLedger(this.final);
    return invoices.map((invoice) => {
      const paid = ledger.invoices.get(invoice);
      return { invoice, paidAt: paid ? this.#show(paid.tx).height : 0, owned: paid?.owner === name };
    });
  }

  #payment(invoice: string): object {
    const { tx } = new FakeLedger(this.final).invoices.get(invoice)!;
    return this.isPruned ? refusal("pruned") : { ...this.#show(tx), time: new Date(this.time), amount: String(tx.amount) };
  }

  #submitAll(request: string): object {
    const outcomes = (JSON.parse(request).transactions as string[]).map(decodeSigned).map((tx) => {
      const { status, error } = this.#submit(tx, true) as { status?: string; error?: { code: string } };
      if (status === "final" || status === "pending") return { ...this.#show(tx), status };
      return { id: idOf(tx), status: "refused", code: error?.code ?? (status === "replaced" ? "bad_nonce" : status) };
    });
    return { height: this.final.length + this.emptyBlocks, outcomes };
  }

  #submit(tx: Body, waits: boolean): object {
    const id = idOf(tx);
    if (this.stall) return { id, status: "pending", ...this.stall() };

    const isSame = (other: Body) => idOf(other) === id;

    if (this.sent.some(isSame) && !this.final.some(isSame)) this.final.push(tx);
    const height = this.final.length + this.emptyBlocks;
    const final = this.final.find(isSame);
    if (final) return { id, height, status: "final", transaction: this.#show(final) };

    const rival = this.final.find(({ from, nonce }) => from === tx.from && nonce === tx.nonce);
    if (rival && !isTicket(tx.nonce)) return { id, status: "replaced", by: this.#show(rival) };
    const record = new FakeLedger(this.final).rival(tx);
    if (record) return { id, status: "replaced", usedBy: this.#showRecord(record, tx.nonce) };
    if (tx.validUntil <= this.time) return { id, status: "expired" };

    const refused = this.#refusalOf(tx);
    if (refused) {
      this.refused.push(tx);
      return refused;
    }

    this.sent.push(tx);
    return waits ? this.#submit(tx, waits) : { id, status: "pending" };
  }

  #refusalOf(tx: Body): object | undefined {
    if (tx.name && this.protocol < 4) return refusal("unknown_kind");

    const paid = this.protocol < 4 ? undefined : new FakeLedger(this.final).paidInvoice(tx);
    if (paid) return refusal(tx.name ? "invoice_paid" : "not_entitled", { part: paid.part, paidAt: this.#show(paid.by).height });
    if (tx.fee < this.minFee * weightOf(tx, 0)) return refusal("fee_too_low");

    const spent = paymentsOf(tx).filter(({ from, asset }) => from === tx.from && asset === 0n);
    if (spent.reduce((sum, { amount }) => sum + amount, tx.fee) > this.balance) return refusal("insufficient_balance");

    const also = fieldOf(tx)?.also;
    return this.pending.some(({ nonce }) => nonce === also) ? refusal("pool_full") : undefined;
  }

  #showRecord({ tx, ...record }: TicketRecord, nonce: bigint): object {
    const { id, height } = this.#show(tx);
    return { id, height, ...record, transaction: this.isPruned || tx.nonce !== nonce ? undefined : this.#show(tx) };
  }

  #show(tx: Body) {
    return { id: idOf(tx), height: this.final.findIndex((final) => idOf(final) === idOf(tx)) + 1, tx: fieldsOf(tx) };
  }
}

function transactionIn(request: string): Body {
  const { tx, transaction } = JSON.parse(request);
  return tx ? bodyOf(tx) : decodeSigned(transaction);
}

export function decodeSigned(hex: string): Body {
  return decodeBody(cbor.encode(cbor.list(cbor.decode(hexToBytes(hex)))[0]!));
}

function refusal(code: string, details?: object): object {
  return { error: { code, message: "no", details } };
}
