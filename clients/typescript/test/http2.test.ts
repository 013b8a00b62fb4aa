// Node's fetch uses HTTP/2 where an ingress offers it, and an abort then leaves the connection open.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { writeFileSync } from "node:fs";
import { createSecureServer, type Http2ServerResponse } from "node:http2";
import type { AddressInfo, Socket } from "node:net";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { getCACertificates, setDefaultCACertificates } from "node:tls";

import { connect, type ConnectOptions } from "../dist/index.js";
import { Setting } from "../dist/setting.js";
import { Trust } from "../dist/trust.js";
import { temporaryDirectory } from "./directory.ts";
import { genesisHash } from "./fake-chain.ts";
import { FakeClock } from "./fake-clock.ts";
import { address, answers, needsOpenSSL, selfSigned } from "./fake-server.ts";

/** A node behind an ingress that offers both versions of HTTP, and whose certificate the process trusts. */
class Ingress extends EventEmitter<{ held: [answer: () => void] }> {
  url = "";
  /** The version of HTTP of each request. */
  readonly versions: string[] = [];
  /** The client's ports of the connections that have been made, and of those on which requests get no answer. */
  readonly #ports: number[] = [];
  #silent: number[] = [];

  static async start(t: TestContext): Promise<Ingress> {
    const certificate = selfSigned(t);
    const usual = getCACertificates();
    setDefaultCACertificates([certificate.cert]);
    t.after(() => setDefaultCACertificates(usual));

    const ingress = new Ingress();
    const server = createSecureServer({ ...certificate, allowHTTP1: true }, ({ url, httpVersion, socket }, response) => {
      const answer = () => respond(url, response);
      ingress.versions.push(httpVersion);
      if (ingress.#silent.includes(socket.remotePort!)) ingress.emit("held", answer);
      else answer();
    });
    server.on("connection", (socket: Socket) => {
      ingress.#ports.push(socket.remotePort!);
      t.after(() => socket.destroy());
    });
    t.after(() => server.close());

    await once(server.listen(0, "127.0.0.1"), "listening");
    ingress.url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return ingress;
  }

  /** The open connections fall silent, while new ones work. */
  silence(): void {
    this.#silent = [...this.#ports];
  }
}

function respond(url: string, response: Http2ServerResponse): void {
  const path = url.replace("/api/v1", "").replace(/\?.*/, "");
  response.writeHead(200, { "X-Genesis-Hash": genesisHash, "X-Losses": "0" }).end(JSON.stringify(answers[path]));
}

const setups: Record<string, (t: TestContext) => ConnectOptions> = {
  "by default": () => ({}),
  "with the global fetch as an option": () => ({ fetch }),
  "with a patched fetch": (t) => {
    const original = fetch;
    t.mock.method(globalThis, "fetch", (url: string, init: RequestInit) => original(url, { ...init }));
    return {};
  },
  "with a ca.crt of other nodes": (t) => {
    const connectionDir = temporaryDirectory(t);
    writeFileSync(join(connectionDir, "ca.crt"), selfSigned(t).cert);
    return { connectionDir };
  },
};

for (const [setup, optionsFor] of Object.entries(setups)) {
  test(`after a timeout, a request leaves a silent connection ${setup}`, needsOpenSSL, async (t) => {
    const ingress = await Ingress.start(t);
    const clock = new FakeClock(t);
    const net = await connect([ingress.url], optionsFor(t));
    ingress.silence();

    const account = net.account(address);
    await once(ingress, "held");
    const heldAgain = once(ingress, "held").then(() => assert.fail("the retry has used the silent connection"));
    await clock.advance(3_100); // the limit of the first round, and the pause after it

    assert.equal((await Promise.race([account, heldAgain])).balance, 5n);
    assert.deepEqual(ingress.versions, ["2.0", "2.0", "1.1"]);
  });
}

test("an aborted call leaves the other calls on its connection alone", needsOpenSSL, async (t) => {
  const ingress = await Ingress.start(t);
  void new FakeClock(t); // no request times out
  const net = await connect([ingress.url], { onOutage: assert.ifError });
  ingress.silence();

  const account = net.account(address);
  const [answer] = await once(ingress, "held");

  const controller = new AbortController();
  const aborted = net.entries({ signal: controller.signal }).next();
  await once(ingress, "held");
  controller.abort();
  await assert.rejects(aborted, { name: "AbortError" });

  answer();
  assert.equal((await account).balance, 5n);
  assert.equal((await net.account(address)).balance, 5n); // the caller's signal may have been its timeout
});

test("requests return to the usual way if HTTP/1.1 fails", async (t) => {
  void new Response(); // loads undici, and with it the global dispatcher
  const controller = new AbortController();
  const hadDispatcher: boolean[] = [];
  t.mock.method(globalThis, "fetch", async (_: string, init: RequestInit) => {
    hadDispatcher.push("dispatcher" in init);
    if (hadDispatcher.length === 1) controller.abort();
    throw new Error("no answer");
  });

  const trust = new Trust(new Setting(""));
  for (const signal of [controller.signal, new AbortController().signal, new AbortController().signal]) {
    await assert.rejects(trust.send("https://node.test", { method: "GET", headers: {}, signal }));
  }
  assert.deepEqual(hadDispatcher, [false, true, false]);
});
