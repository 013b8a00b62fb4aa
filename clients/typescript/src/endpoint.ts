// HTTP requests to one node: its URL, its credentials, and what a response or a failure proves.
import { isCount } from "./answers.js";
import type * as api from "./api.js";
import { hasCode, InvoicePaidError, LossError, PosnetError, reason } from "./errors.js";
import { readLossMark } from "./losses.js";
import { mostRedirects, nodeAddress, redirected, targetOf } from "./redirects.js";
import type { Setting } from "./setting.js";
import { readRetryAfter, Throttle } from "./throttle.js";
import { unlessAborted } from "./time.js";
import { causeOf, type Fetch, type Incoming, isCertificateError, type Outgoing, Trust } from "./trust.js";

/** The codes with which a node refuses a transaction. `duplicate` is not one: the node has the transaction. */
export const transactionRefusals: readonly string[] = [
  "malformed", "too_large", "wrong_signature", "bad_nonce", "nonce_gap", "insufficient_balance", "fee_too_low",
  "expired", "pool_full", "not_a_validator", "already_registered", "key_in_use", "bad_key", "bad_proof", "supply",
  "last_validator", "no_entry", "not_entitled", "bad_params", "unknown_kind", "not_agreed", "no_asset", "frozen",
  "invoice_paid",
];

/** The codes with which a node rejects a request before it reads the transaction. */
const requestRefusals = ["unauthorized", "read_only", "rate_limited", "too_many_waiters", "awaiting_genesis"];

/** A request that gave no usable answer. */
export interface Failure {
  /**
   * - `refusal`: the node said no, and would say so again.
   * - `outage`: the node could not answer now.
   * - `foreign`: the node belongs to another chain, or is too old to show that it does not.
   * - `stale`: the node lacks a loss that another has shown. It may catch up, but is not waited for.
   */
  kind: "refusal" | "outage" | "foreign" | "stale";
  /** A PosnetError if a node gave a code. */
  error: Error;
  /** False only if there is proof that the node did not accept a transaction in the request. */
  mayHaveAccepted: boolean;
  /** Whether it may mean a wrong URL or authority: a certificate error, or a page that does not report an outage. */
  stray?: boolean;
  /** The HTTP status, if it was that of an error. */
  status?: number;
  /** Whether it is a 429 or a 503, or the client has held the request back. */
  busy?: boolean;
  /** Whether the node has not reached the `minHeight` of the request. */
  behind?: boolean;
  /** The delay that the response has asked for, in milliseconds. */
  retryAfter?: number;
}

/** What a response says about the node. A proxy, or a node without a chain, says nothing. */
export interface NodeState {
  genesisHash?: string | undefined;
  finalHeight: number;
  synced: boolean;
  lossMark?: string | undefined;
}

export type Response = NodeState & ({ kind: "answer"; body: unknown } | Failure);

const noState: NodeState = { finalHeight: 0, synced: true };

export class Endpoint {
  /** Without credentials, so that it can be printed. */
  readonly url: string;
  readonly throttle = new Throttle();
  /** The header for the credentials in the URL. */
  readonly #authorization: string = "";
  readonly #token: Setting;
  readonly #trust: Trust;

  constructor(text: string, token: Setting, authorities: Setting, fetch?: Fetch) {
    const url = parseURL(text);
    if (url.username === "bearer") this.#authorization = `Bearer ${percentDecode(url.password)}`;
    else if (url.username || url.password) this.#authorization = `Basic ${btoa(percentDecode(`${url.username}:${url.password}`))}`;
    this.url = url.origin + url.pathname.replace(/\/+$/, "");
    this.#token = token;
    this.#trust = new Trust(authorities, fetch);
  }

  /** Whether its requests have a token from a file, which may be replaced. */
  get tokenMayChange(): boolean {
    return !this.#authorization && this.#token.mayChange;
  }

  /** Sends a GET request, or one with `method` if there is a body. A failure is a response. */
  async send(path: string, body: string | undefined, signal: AbortSignal, method: "PUT" | "POST" = "PUT"): Promise<Response> {
    const token = this.#token.current();
    const response = await this.#exchange(path, this.#request(token, method, body, signal));

    const denied = response.kind !== "answer" && hasCode(response.error, "unauthorized");
    if (!denied || !this.tokenMayChange) return response;

    const renewed = this.#token.reread();
    return renewed === token ? response : this.#exchange(path, this.#request(renewed, method, body, signal));
  }

  #request(token: string, method: "PUT" | "POST", body: string | undefined, signal: AbortSignal): Outgoing {
    const headers: Record<string, string> = {};
    if (this.#authorization) headers.Authorization = this.#authorization;
    else if (token) headers.Authorization = `Bearer ${token}`;

    if (body === undefined) return { method: "GET", headers, signal };
    return { method, headers: { ...headers, "Content-Type": "application/json" }, body, signal };
  }

  async #exchange(path: string, request: Outgoing): Promise<Response> {
    let url = `${this.url}/api/v1${path}`;
    let place = this.url;

    for (let redirects = 0; ; redirects++) {
      let response: Incoming;
      try {
        // The deadline must not depend on whether an implementation of fetch aborts a stalled body.
        response = await unlessAborted(request.signal, () => this.#trust.send(url, request));
      } catch (thrown) {
        // So Next.js ends its attempt to render a page at build time. Retries would stall the build.
        if ((thrown as { digest?: string } | undefined)?.digest === "DYNAMIC_SERVER_USAGE") throw thrown;
        return { ...noState, ...noResponse(place, thrown) };
      }

      const target = targetOf(response, url);
      if (!target) return this.#read(place, response);

      const next = redirects < mostRedirects && redirected(request, response.status, url, target);
      if (!next) return { ...noState, ...unusableRedirect(this.url, target) };
      request = next;
      url = target.href;
      place = `${this.url} (redirected to ${nodeAddress(target)})`;
    }
  }

  #read(place: string, response: Incoming): Response {
    const { status } = response;
    const json = parseJSON(response.text);
    const state = stateOf(response);
    if (status < 300) return { ...state, kind: "answer", body: json };

    const failure = { ...state, ...failureOf(place, status, json, state), status };
    if (status !== 429 && status !== 503) return failure;

    // A node's own 503 concerns one request, or one node of several behind the address.
    const retryAfter = readRetryAfter(response.header("Retry-After"));
    if (status === 429 || !state.genesisHash) this.throttle.backOff(retryAfter, failure.error);

    const isBehind = hasCode(failure.error, "unavailable") && !failure.mayHaveAccepted; // mostly by a moment
    return { ...failure, busy: true, retryAfter: isBehind ? 0 : retryAfter };
  }
}

/** `place` names the address in messages. */
function noResponse(place: string, thrown: unknown): Failure {
  const cause = causeOf(thrown);
  if (isCertificateError(thrown)) {
    const advice = "check the URL, and the file ca.crt of the connection directory";
    const error = new Error(`${place}: its certificate is not trusted (${reason(cause)}): ${advice}`, { cause });
    return { kind: "outage", error, mayHaveAccepted: false, stray: true };
  }

  const error = new Error(`${place}: ${reason(cause) || "cannot connect"}`, { cause });
  return { kind: "outage", error, mayHaveAccepted: !failedToConnect(cause) };
}

function unusableRedirect(url: string, target: URL): Failure {
  const message = `${url} answered with a redirect to ${nodeAddress(target)}, which loses the request: use that address`;
  return { kind: "refusal", error: new PosnetError("redirected", message), mayHaveAccepted: true };
}

function failureOf(place: string, status: number, json: unknown, state: NodeState): Failure {
  const body = (json as Partial<api.Error> | null | undefined)?.error;
  if (status === 401) {
    const sources = "the option `token`, POSNET_API_TOKEN, POSNET_API_TOKEN_FILE or the connection directory";
    const advice = `check the token (${sources}) or the password in the URL`;
    const error = new PosnetError("unauthorized", `${place} denied access: ${advice}`);
    return { kind: "refusal", error, mayHaveAccepted: false, stray: body?.code !== "unauthorized" };
  }

  const temporary = status === 408 || status === 429 || status >= 500 || body?.code === "no_genesis";
  if (typeof body?.code === "string") {
    const kind = temporary ? "outage" : "refusal";
    return { kind, error: errorOf(body, state), mayHaveAccepted: !provesRejection(body, state), behind: isBehind(body) };
  }

  if (status === 413) {
    const error = new PosnetError("body_too_large", `${place} answered 413: raise the proxy's limit for request bodies`);
    return { kind: "refusal", error, mayHaveAccepted: true };
  }
  const error = new Error(`${place} answered ${status}: is it a posnet node?`);
  return { kind: "outage", error, mayHaveAccepted: true, stray: !temporary };
}

function errorOf({ code, message, details }: api.Error["error"], { lossMark }: NodeState): PosnetError {
  const { firstLostHeight, resume = "", part = 0, paidAt } = details ?? {};
  const namesInvoice = ["invoice_paid", "not_entitled"].includes(code) && isCount(part) && isCount(paidAt);
  // Without X-Losses, the earlier payment may be a lost one.
  if (namesInvoice && lossMark !== undefined) return new InvoicePaidError(message, part, paidAt);

  const namesLoss = code === "cursor_ahead" && typeof firstLostHeight === "number";
  return namesLoss ? new LossError(message, firstLostHeight, String(resume)) : new PosnetError(code, message);
}

function isBehind({ code, details }: api.Error["error"]): boolean {
  return code === "unavailable" && details?.minHeight !== undefined;
}

function provesRejection(error: api.Error["error"], { lossMark }: NodeState): boolean {
  // A node that is too old may accept a transaction, and still refuse it after a wait.
  const isRefused = transactionRefusals.includes(error.code) && lossMark !== undefined;
  return isBehind(error) || isRefused || requestRefusals.includes(error.code);
}

/** Whether no connection was made. Browsers do not tell, so it is always false there. */
function failedToConnect(cause: unknown): boolean {
  const { errors, syscall, code } = (cause ?? {}) as { errors?: unknown; syscall?: string; code?: string };
  if (Array.isArray(errors)) return errors.every(failedToConnect); // one for each IP address
  return syscall === "connect" || syscall === "getaddrinfo" || code === "UND_ERR_CONNECT_TIMEOUT";
}

function stateOf({ header }: Incoming): NodeState {
  const height = Number(header("X-Final-Height"));
  return {
    genesisHash: header("X-Genesis-Hash"),
    finalHeight: Number.isSafeInteger(height) ? height : 0,
    synced: header("X-Node-Synced") !== "false",
    lossMark: readLossMark(header("X-Losses")),
  };
}

/** Returns undefined for other text, such as the error page of a proxy. */
function parseJSON(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function parseURL(text: string): URL {
  const printable = JSON.stringify(String(text).replace(/^(https?:\/\/)?.*@/s, "$1"));

  // A URL parser would take the user for the host, and the rest of such a password for the path.
  const hasUnescapedPassword = /^https?:\/\/[^/?#]*:[^/?#]*[/?#].*@/s.test(text);
  if (hasUnescapedPassword) {
    throw new TypeError(`the password for ${printable} contains "/", "?" or "#": percent-encode it`);
  }
  if (!/^https?:\/\//.test(text) || !URL.canParse(text)) {
    throw new TypeError(`${printable} is not the URL of a node: write it as https://node.example`);
  }
  return new URL(text);
}

/** Returns one character for each byte, as `btoa` expects. */
function percentDecode(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}
