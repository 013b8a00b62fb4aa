// Sends a request with the authorities of ca.crt in addition to those of the process.
//
// Node's fetch takes no authorities, and tls.getCACertificates omits those of OpenSSL's store, which the process trusts
// under --use-openssl-ca. A request therefore has two ways: node:https, which trusts only ca.crt, and fetch. No byte of it
// is sent on a way that refuses the certificate.
import { overHTTP1 } from "./http1.js";
import { builtin, hasBuiltins, hasProcess, type IncomingMessage, isWorkerd } from "./runtime.js";
import type { Setting } from "./setting.js";

/** How long an unused connection stays open, in milliseconds, as with fetch. */
const idleTimeout = 4_000;

/** The codes with which Node.js refuses the certificate of a server. */
const certificateErrors = [
  "CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID", "CERT_REJECTED", "CERT_SIGNATURE_FAILURE", "CERT_UNTRUSTED",
  "DEPTH_ZERO_SELF_SIGNED_CERT", "ERR_TLS_CERT_ALTNAME_INVALID", "INVALID_CA", "INVALID_PURPOSE",
  "PATH_LENGTH_EXCEEDED", "SELF_SIGNED_CERT_IN_CHAIN", "UNABLE_TO_GET_ISSUER_CERT", "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
];

export interface Outgoing {
  method: "GET" | "PUT" | "POST";
  headers: Record<string, string>;
  body?: string;
  signal: AbortSignal;
}

/** A complete response. */
export interface Incoming {
  status: number;
  header(name: string): string | undefined;
  text: string;
}

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** The authorities of one node's certificate. */
export class Trust {
  readonly #authorities: Setting;
  readonly #fetch: Fetch | undefined;
  #pool: { authorities: string; agent: object } | undefined;
  /** Whether the authorities of the process were the last to verify the node. */
  #prefersFetch = false;
  /** Whether the last request that failed was aborted, so that `fetch` may hold a dead HTTP/2 connection to the node. */
  #avoidsHTTP2 = false;

  constructor(authorities: Setting, fetch?: Fetch) {
    this.#fetch = fetch;
    this.#authorities = authorities;
  }

  /** Sends a request. After a certificate error it reads the authorities again, and tries once more if they differ. */
  async send(url: string, request: Outgoing): Promise<Incoming> {
    if (!url.startsWith("https:")) return viaFetch(url, request, this.#fetch);
    if (this.#fetch) return this.#fetch === fetch ? this.#viaGlobalFetch(url, request) : viaFetch(url, request, this.#fetch);

    const authorities = this.#authorities.current();
    try {
      return await this.#eitherWay(url, request, authorities);
    } catch (error) {
      if (!isCertificateError(error)) throw error;

      const renewed = this.#authorities.reread();
      if (renewed === authorities) throw error;
      return this.#eitherWay(url, request, renewed);
    }
  }

  async #eitherWay(url: string, request: Outgoing, authorities: string): Promise<Incoming> {
    if (!authorities) return this.#viaGlobalFetch(url, request);

    let refusal: unknown;
    for (const usesFetch of [this.#prefersFetch, !this.#prefersFetch]) {
      try {
        const sent = usesFetch ? this.#viaGlobalFetch(url, request) : viaAgent(url, request, this.#agent(authorities));
        const response = await sent;
        this.#prefersFetch = usesFetch;
        return response;
      } catch (error) {
        if (!isCertificateError(error)) throw error;
        refusal ??= error; // the way that has worked before knows the cause, such as an expiry
      }
    }
    throw refusal;
  }

  /**
   * Over HTTP/2, an abort ends only the stream, so every retry would wait on the same connection if that is dead. Closing
   * it would fail the other requests on it, which may be healthy. So later requests use HTTP/1.1, where an abort closes
   * the request's own connection. Any other failure ends that, since the node may be out of reach in this way.
   */
  async #viaGlobalFetch(url: string, request: Outgoing): Promise<Incoming> {
    try {
      return await viaFetch(url, request, this.#avoidsHTTP2 ? overHTTP1 : fetch);
    } catch (error) {
      this.#avoidsHTTP2 = request.signal.aborted;
      throw error;
    }
  }

  #agent(authorities: string): object {
    if (this.#pool?.authorities !== authorities) {
      // Any certificate of the file is an anchor, also an intermediate authority or the node's own.
      const secureContext = builtin("node:tls").createSecureContext({ ca: authorities, allowPartialTrustChain: true });
      const { Agent } = builtin("node:https");
      this.#pool = { authorities, agent: new Agent({ secureContext, keepAlive: true, timeout: idleTimeout }) };
    }
    return this.#pool.agent;
  }
}

async function viaFetch(url: string, request: Outgoing, send: Fetch = fetch): Promise<Incoming> {
  const init: RequestInit = { ...request };
  if (hasBuiltins() || isWorkerd()) init.redirect = "manual"; // an older Worker would pass the credentials on
  if (hasProcess()) Object.assign(init, uncached());
  const response = await send(url, init);
  const header = (name: string) => response.headers.get(name) ?? undefined;
  return { status: response.status, header, text: await response.text() };
}

/** The options that keep Next.js from caching an answer, since it ignores Cache-Control. */
function uncached(): object {
  const standard = { cache: "no-store" } as const;
  try {
    if (isWorkerd()) void new Request("http://localhost", standard);
    return standard;
  } catch {
    return { next: { revalidate: 0 } }; // before the compatibility date 2024-11-11, Workers refuse `cache`
  }
}

async function viaAgent(url: string, { body, ...options }: Outgoing, agent: object): Promise<Incoming> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = builtin("node:https").request(url, { ...options, agent }, resolve);
    request.on("error", reject);
    request.end(body);
  });

  let text = "";
  response.setEncoding("utf8");
  for await (const chunk of response) text += chunk;
  return { status: response.statusCode, header: (name) => response.headers[name.toLowerCase()], text };
}

/** The reason why a request has failed, which fetch wraps. Under Jest, Node's errors are no instances of `Error`. */
export function causeOf(thrown: unknown): unknown {
  return (thrown as Error | undefined)?.cause || thrown;
}

export function isCertificateError(thrown: unknown): boolean {
  const { code = "" } = (causeOf(thrown) ?? {}) as { code?: string };
  return certificateErrors.includes(code);
}

/** The certificates in a PEM file, or "" for an empty one. It throws if there is none, or if one is damaged. */
export function certificatesIn(text: string): string {
  const certificates = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  if (text && certificates.length === 0) throw new TypeError("the file has no certificate in the PEM format");

  const { X509Certificate } = builtin("node:crypto");
  try {
    return certificates.map((pem) => String(new X509Certificate(pem))).join("");
  } catch (cause) {
    throw new TypeError("the file has a damaged certificate", { cause });
  }
}
