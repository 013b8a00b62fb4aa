// Runs shop.ts in workerd. All its requests go to a fake chain in this process.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { TestContext } from "node:test";

import { buildSync } from "esbuild";

import { temporaryDirectory } from "../directory.ts";
import { FakeChain } from "../fake-chain.ts";
import type { Call } from "./shop.ts";

const workerd: string = createRequire(import.meta.url)("workerd").default;
const entryPoints = [join(import.meta.dirname, "shop.ts")];
const bundle = buildSync({ entryPoints, bundle: true, format: "esm", write: false }).outputFiles[0]!.text;

export interface Compatibility {
  date: string;
  flags: string[];
}

export class Worker {
  readonly chain: FakeChain;
  #url = "";
  /** Selects a request of the client that gets no answer. */
  #holds: ((path: string) => boolean) | undefined;
  #held: Promise<void> = Promise.resolve();

  private constructor(t: TestContext) {
    this.chain = new FakeChain(t);
  }

  static async start(t: TestContext, compatibility: Compatibility): Promise<Worker> {
    const worker = new Worker(t);
    const nodes = createServer((req, res) => void worker.#answer(req, res).catch(() => res.destroy()));
    t.after(() => nodes.close().closeAllConnections());
    await once(nodes.listen(0, "127.0.0.1"), "listening");

    const cwd = temporaryDirectory(t);
    writeFileSync(join(cwd, "shop.js"), bundle);
    writeFileSync(join(cwd, "config.capnp"), configOf(compatibility, (nodes.address() as AddressInfo).port));
    const child = spawn(workerd, ["serve", "config.capnp", "--control-fd=3"], { cwd, stdio: ["ignore", 2, 2, "pipe"] });
    t.after(() => child.kill("SIGKILL"));

    for await (const line of createInterface(child.stdio[3] as Readable)) {
      worker.#url = `http://127.0.0.1:${JSON.parse(line).port}`;
      return worker;
    }
    throw new Error("workerd did not start; it says why above");
  }

  /** Makes a call in a request of its own, and returns its result or the code of its error. */
  async call(call: Call): Promise<string> {
    const [response] = await once(request(this.#url, { method: "POST", agent: false }).end(JSON.stringify(call)), "response");
    return text(response);
  }

  /** Ends a request while its call waits for an answer, as when a visitor closes the page. */
  drop(call: Call, waitsAt: (path: string) => boolean): Promise<string> {
    this.#held = new Promise((resolve) => {
      this.#holds = (path) => {
        if (waitsAt(path)) resolve();
        return waitsAt(path);
      };
    });
    return this.call({ ...call, leaves: true }).finally(() => (this.#holds = undefined));
  }

  async #answer(req: IncomingMessage, res: ServerResponse): Promise<void> {
    const url = new URL(req.url!, "http://node.test");
    const body = await text(req);
    if (url.pathname === "/leave") return void this.#held.then(() => res.end());
    if (this.#holds?.(url.pathname)) return;

    const answer = await fetch(url, { method: req.method!, body }); // the fake chain
    res.writeHead(answer.status, Object.fromEntries(answer.headers)).end(await answer.text());
  }
}

function configOf({ date, flags }: Compatibility, nodePort: number): string {
  return `using Workerd = import "/workerd/workerd.capnp";
    const config :Workerd.Config = (
      services = [
        (name = "shop", worker = (
          modules = [(name = "shop.js", esModule = embed "shop.js")],
          compatibilityDate = "${date}",
          compatibilityFlags = ${JSON.stringify(flags)},
          globalOutbound = "nodes")),
        (name = "nodes", external = (address = "127.0.0.1:${nodePort}", http = ()))],
      sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "shop")]);`;
}
