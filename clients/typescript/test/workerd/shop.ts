// A Worker with one connection for all requests. The body of a request says which call it makes.
import { connect, Key, type Network, type Outbox } from "../../dist/index.js";

export interface Call {
  op: "pay" | "lookup" | "account";
  name?: string;
  /** Of a payment. POS is paid with an outbox. */
  asset?: string;
  /** Of a payment, in milliseconds. */
  timeout?: number;
  /** If set, the request ends as soon as the test answers at /leave, and the runtime drops the call. */
  leaves?: boolean;
}

const [key, payee] = [1, 2].map((i) => Key.fromSeed(new Uint8Array(32).fill(i))) as [Key, Key];
const outbox: Outbox = { get: () => undefined };

let connection: Network | undefined;

async function perform({ op, name = "", asset = "POS", timeout }: Call): Promise<string> {
  // With so long a timeout, a call that waits for a dropped one does not recover by itself.
  const net = (connection ??= await connect(["http://a.test", "http://b.test"], { timeout: 86_400_000 }));
  if (op === "lookup") return (await net.lookup(key.address, name)).status;
  if (op === "account") return (await net.account(key.address)) && "read";

  const payment = { once: name, to: payee.address, asset, amount: 1n, timeout };
  await net.pay(key, payment, asset === "POS" ? outbox : undefined);
  return "paid";
}

export default {
  async fetch(request: Request): Promise<Response> {
    const call = (await request.json()) as Call;
    const results = [perform(call).catch((error) => String(error.code ?? error))];
    if (call.leaves) results.push(fetch("http://a.test/leave").then(() => "left"));
    return new Response(await Promise.race(results));
  },
};
