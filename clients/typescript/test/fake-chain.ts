import type { TestContext } from "node:test";

import { hexToBytes } from "@noble/hashes/utils.js";

import * as cbor from "../dist/cbor.js";
import { connect, type Network } from "../dist/index.js";
import { isTicket } from "../dist/ticket.js";
import { type Body, bodyOf, decodeBody, fieldsOf, idOf } from "../dist/transaction.js";
import { FakeClock } from "./fake-clock.js";

export const genesisHash = "ab".repeat(32);
export const euro = "EURB.812.3";
const issuer = "pos13r8pf7ssfvgsljpl62s2hg3fw2afhtq8e4eenc9r5h0h6fvz4zjqm3pr89";

const withClock = new WeakSet<TestContext>();

/** One node in place of `fetch`. A transaction that it is sent is final after a wait, or else at the next request. */
export class FakeChain {
  protocol = 3;
  balance = 1_000_000_000n;
  time = Date.now();
  maxIdleMs = 10_000;
  /** How many blocks it has besides one for each final transaction. */
  emptyBlocks = 0;
  /** The keys of accounts that have several, of which two must agree. */
  readonly keys = new Map<string, string[]>();
  readonly final: Body[] = [];
  pending: Body[] = [];
  /** The path of each request. */
  readonly requests: string[] = [];
  /** The transactions that the node has accepted. */
  readonly sent: Body[] = [];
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
    return Response.json(this.#answer(path, init.body as string, url.searchParams.has("wait")), { headers });
  }

  #answer(path: string, request: string, waits: boolean): object {
    const [, kind, address = "", , ticket] = path.split("/");
    const height = this.final.length + this.emptyBlocks;
    if (kind === "genesis") return { params: { minFee: 1000, maxIdleMs: this.maxIdleMs } };
    if (kind === "params") return { height, supply: "7" };
    if (kind === "status") return this.status;
    if (kind === "blocks") return { time: new Date(this.time) };
    if (kind === "transactions") return { height, ...this.#submit(request, waits) };
    if (kind === "assets") return { asset: euro, height, decimals: 2, issuer, limit: "0", outstanding: "0" };
    if (ticket) return { account: address, ticket: Number(ticket), height, ...this.#ticket(address, BigInt(ticket)) };

    const nonce = this.final.filter((tx) => tx.from === address && !isTicket(tx.nonce)).length;
    const keys = this.keys.has(address) ? { pay: 2, admin: 2, keys: this.keys.get(address) } : undefined;
    const chain = { height, protocol: this.protocol, blockTime: new Date(this.time) };
    const funds = { balance: String(this.balance), stake: { bonded: "0" } };
    return { ...chain, ...funds, address, nonce, nextNonce: nonce + 1, minFee: "1000", keys };
  }

  #ticket(from: string, nonce: bigint): object {
    const hasTicket = (tx: Body) => tx.from === from && tx.nonce === nonce;
    const used = this.final.find(hasTicket);
    const pending = this.pending.find(hasTicket);

    if (used) return { status: "used", usedBy: { ...this.#show(used), transaction: this.#show(used) } };
    return pending ? { status: "pending", pending: this.#show(pending) } : { status: "unused" };
  }

  #submit(request: string, waits: boolean): object {
    const { tx: fields, transaction } = JSON.parse(request);
    const tx = fields ? bodyOf(fields) : decodeBody(cbor.encode(cbor.list(cbor.decode(hexToBytes(transaction)), 3)[0]!));
    const id = idOf(tx);
    if (this.stall) return { id, status: "pending", ...this.stall() };

    const isSame = (other: Body) => idOf(other) === id;

    if (this.sent.some(isSame) && !this.final.some(isSame)) this.final.push(tx);
    const height = this.final.length + this.emptyBlocks;
    const final = this.final.find(isSame);
    if (final) return { id, height, status: "final", transaction: this.#show(final) };

    const rival = this.final.find(({ from, nonce }) => from === tx.from && nonce === tx.nonce);
    if (rival && !isTicket(tx.nonce)) return { id, status: "replaced", by: this.#show(rival) };
    if (tx.validUntil <= this.time) return { id, status: "expired" };

    this.sent.push(tx);
    return waits ? this.#submit(request, waits) : { id, status: "pending" };
  }

  #show(tx: Body): object {
    return { id: idOf(tx), height: this.final.indexOf(tx) + 1, tx: fieldsOf(tx) };
  }
}
