import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";

import { Key } from "../dist/index.js";

/** A network of four nodes, whose APIs answer at `urls`, and a key that has POS. */
export interface Devnet {
  urls: string[];
  faucet: Key;
  faucetFile: string;
  /** Waits until every node has all blocks that are final now: a client may read from a node other than the one it paid at. */
  caughtUp(): Promise<void>;
  stop(): Promise<void>;
}

/** Claims a range of ports until the process ends, as hack/testing/process/ports.go describes. Returns its first free port. */
async function claimPorts(): Promise<number> {
  for (let first = 11_000; first < 30_000; first += 1000) {
    const claim = createServer().listen(first, "127.0.0.1").unref();
    try {
      await once(claim, "listening");
      return first + 1;
    } catch {
      // Another test program has this range.
    }
  }
  throw new Error("all port ranges are in use: run fewer test programs at once");
}

export async function startDevnet(posnet: string): Promise<Devnet> {
  const data = mkdtempSync(join(tmpdir(), "posnet-client-"));
  const port = await claimPorts();
  const args = ["devnet", "--data", data, "--api-port", port, "--node-port", port + 4, "--private-port", port + 8].map(String);
  const child: ChildProcess = spawn(posnet, args, { stdio: ["ignore", "pipe", "pipe"] });
  const ended = once(child, "exit");
  const errors = text(child.stderr!);
  let ready = false;
  for await (const line of createInterface(child.stdout!)) {
    if ((ready = / ready in /.test(line))) break;
  }
  if (!ready) throw new Error(`the devnet did not start: ${await errors}`);
  child.stdout!.resume();
  const faucetFile = join(data, "faucet.pem");
  const urls = [0, 1, 2, 3].map((i) => `http://127.0.0.1:${port + i}`);
  return {
    urls,
    faucet: Key.fromPEM(readFileSync(faucetFile, "utf8")),
    faucetFile,
    async caughtUp() {
      const highest = Math.max(...(await Promise.all(urls.map(heightOf))));
      for (const url of urls) while ((await heightOf(url)) < highest);
    },
    async stop() {
      child.kill("SIGINT");
      await ended;
      process.stderr.write(await errors);
      rmSync(data, { recursive: true, force: true });
    },
  };
}

async function heightOf(url: string): Promise<number> {
  const answer = await fetch(`${url}/api/v1/status`);
  if (!answer.ok) throw new Error(`${url} answered ${answer.status}: ${await answer.text()}`);
  return ((await answer.json()) as { height: number }).height;
}

/** Numbers from 0 to 1 that are the same for the same seed. */
export function randomFrom(seed: number): () => number {
  let state = seed >>> 0 || 1;
  return () => {
    state ^= state << 13; // xorshift
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** A proxy that loses requests and answers, sends some twice, and shows its own error pages. */
export class LossyProxy {
  readonly #server: Server;
  /** How often each kind of trouble struck. */
  readonly struck = { request: 0, answer: 0, twice: 0, page: 0 };

  private constructor(target: string, random: () => number) {
    this.#server = createServer(async (req, res) => {
      try {
        const body = Buffer.concat(await req.toArray());
        await this.#pass(target, random(), req, body, res);
      } catch {
        res.destroy(); // the node or the client has gone
      }
    });
  }

  static async start(target: string, random: () => number): Promise<LossyProxy> {
    const proxy = new LossyProxy(target, random);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #pass(target: string, dice: number, req: IncomingMessage, body: Buffer, res: ServerResponse): Promise<void> {
    if (dice < 0.12) {
      this.struck.request++;
      res.destroy();
      return;
    }
    if (dice < 0.16) {
      this.struck.page++;
      res.writeHead(502, { "Content-Type": "text/html" }).end("<h1>Bad Gateway</h1>");
      return;
    }
    if (dice < 0.22) {
      this.struck.twice++;
      await forward(target, req, body);
    }
    const answer = await forward(target, req, body);
    if (dice > 0.85) {
      this.struck.answer++;
      res.destroy();
      return;
    }
    res.writeHead(answer.status, answer.headers).end(answer.body);
  }
}

async function forward(target: string, req: IncomingMessage, body: Buffer) {
  const out = request(target + req.url, { method: req.method!, headers: req.headers });
  out.end(body);
  const [answer] = (await once(out, "response")) as [IncomingMessage];
  return { status: answer.statusCode!, headers: answer.headers, body: Buffer.concat(await answer.toArray()) };
}
