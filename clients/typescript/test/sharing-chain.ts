// A fake chain with the routes that calls share, whose nodes can misbehave.
import { type Body, idOf } from "../dist/transaction.js";
import { decodeSigned, FakeChain, genesisHash } from "./fake-chain.ts";

const routes = {
  genesis: /\/genesis$/,
  account: /\/accounts\/\w+$/,
  ticket: /\/tickets\/\d+$/,
  asset: /\/assets\//,
  invoice: /\/invoices\//,
  submission: /\/transactions\/\w+$/,
  sharedRead: /\/tickets$/,
  sharedSubmission: /\/transactions$/,
};

export type Route = keyof typeof routes;

export interface Seen {
  route: Route;
  node: string;
  query: URLSearchParams;
  body: string;
  signal: AbortSignal;
}

/** Answers a request. `honest` lets the node answer it. */
export type Behaviour = (honest: () => Promise<Response>, request: Seen) => Promise<Response>;

/** The JSON of an answer, which a test may damage in any way. */
type Json = Record<string, any>;

export function answer(json: object, status = 200): Response {
  return Response.json(json, { status, headers: { "X-Genesis-Hash": genesisHash, "X-Losses": "0" } });
}

/** An error of the API. */
export function refusing(status: number, code: string): Behaviour {
  return async () => answer({ error: { code, message: "no" } }, status);
}

/** The page of a proxy. */
export function page(status: number): Behaviour {
  return async () => new Response("<html></html>", { status });
}

export function failing(syscall: "connect" | "read"): Behaviour {
  return () => Promise.reject(new TypeError("fetch failed", { cause: { syscall } }));
}

export const frozen: Behaviour = () => new Promise(() => {});

export function edited(edit: (json: Json) => unknown): Behaviour {
  return async (honest) => {
    const json = (await (await honest()).json()) as Json;
    edit(json);
    return answer(json);
  };
}

/** Answers at the end of the wait that the request asks for. */
export const waiting: Behaviour = async (honest, { query }) => {
  await new Promise((resolve) => setTimeout(resolve, Number.parseInt(query.get("timeout") ?? "0")));
  return honest();
};

export class SharingChain extends FakeChain {
  readonly seen: Seen[] = [];
  behaviours: Partial<Record<Route, Behaviour>> = {};
  /** The outcome of a transaction in a shared submission, unless it becomes final. */
  outcome: (tx: Body) => object | undefined = () => undefined;

  /** How many requests each route has had, apart from the genesis. */
  counts(): Partial<Record<Route, number>> {
    const counts: Partial<Record<Route, number>> = {};
    for (const { route } of this.seen) {
      if (route !== "genesis") counts[route] = (counts[route] ?? 0) + 1;
    }
    return counts;
  }

  to(route: Route): Seen[] {
    return this.seen.filter((request) => request.route === route);
  }

  protected override async respond(url: URL, init: RequestInit): Promise<Response> {
    const route = (Object.keys(routes) as Route[]).find((name) => routes[name].test(url.pathname))!;
    const request = { route, node: url.hostname, query: url.searchParams, body: init.body as string, signal: init.signal! };
    this.seen.push(request);

    const honest = async () => (route === "sharedSubmission" ? this.#submitAll(request.body) : super.respond(url, init));
    return this.behaviours[route]?.(honest, request) ?? honest();
  }

  #submitAll(body: string): Response {
    const outcomes = (JSON.parse(body).transactions as string[]).map((hex) => {
      const tx = decodeSigned(hex);
      const used = this.final.find(({ nonce }) => nonce === tx.nonce);
      if (used && idOf(used) !== idOf(tx)) return { id: idOf(tx), status: "refused", code: "bad_nonce" };
      return { id: idOf(tx), ...(this.outcome(tx) ?? { status: "final", height: this.final.push(tx) }) };
    });
    return answer({ height: this.final.length, outcomes });
  }
}
