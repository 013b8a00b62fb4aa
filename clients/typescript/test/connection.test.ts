import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, test, type TestContext } from "node:test";
import { promisify } from "node:util";

import { configure, type ConnectOptions } from "../dist/config.js";
import { connect } from "../dist/index.js";
import { temporaryDirectory } from "./directory.ts";
import { genesisHash } from "./fake-chain.ts";
import { address, FakeServer, type Fault, needsOpenSSL, page, refusal, selfSigned } from "./fake-server.ts";

/** Longer than any test may take. */
const timeout = 600_000;

beforeEach(() => {
  for (const name of ["API_TOKEN", "API_TOKEN_FILE", "CONNECTION_DIR", "NODE"]) delete process.env[`POSNET_${name}`];
});

function directoryWith(t: TestContext, files: Record<string, string>): string {
  const directory = temporaryDirectory(t);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

function settings(urls: string[] = [], options: ConnectOptions = {}): string[] {
  const config = configure(urls, options);
  return [config.urls.join(" "), config.token.current(), config.genesisHash];
}

/** Stops the clock by which files age, and returns a function that advances it. */
function stopClock(t: TestContext): (milliseconds: number) => void {
  let now = 0;
  t.mock.method(performance, "now", () => now);
  return (milliseconds) => (now += milliseconds);
}

test("an argument wins over the environment, and that over its directory", (t) => {
  const files = { url: "\ufeffhttp://a, http://b\r\n", token: "filed shop\r\n", "genesis-hash": "AB".repeat(32) };
  process.env.POSNET_CONNECTION_DIR = directoryWith(t, { ...files, "ca.crt": "\n" });
  assert.deepEqual(settings(), ["http://a http://b", "filed", genesisHash]);

  process.env.POSNET_NODE = "http://c";
  process.env.POSNET_API_TOKEN = "other ann read-only\nvariable shop";
  assert.deepEqual(settings(), ["http://c", "variable", genesisHash]);

  const otherChain = "cd".repeat(32);
  assert.deepEqual(settings(["http://d"], { token: "", genesisHash: otherChain }), ["http://d", "", otherChain]);
  assert.deepEqual(settings([], { connectionDir: "" }), ["http://c", "variable", ""]);
});

test("a directory in the options wins over the environment, and replaces its directory", (t) => {
  process.env.POSNET_CONNECTION_DIR = directoryWith(t, { "genesis-hash": genesisHash });
  process.env.POSNET_NODE = "http://c";
  process.env.POSNET_API_TOKEN = "variable";

  const full = directoryWith(t, { url: "http://a", token: "filed" });
  assert.deepEqual(settings([], { connectionDir: full }), ["http://a", "filed", ""]);
  const empty = directoryWith(t, { url: "", token: "" });
  assert.deepEqual(settings([], { connectionDir: empty }), ["http://c", "variable", ""]);
});

test("a setting that is not valid is an error that names its source and shows no token", async (t) => {
  const damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
  const url = "http://127.0.0.1:1";
  const cases: [Record<string, string>, RegExp][] = [
    [{ other: "" }, /connectionDir: .* has none of the files url, token, genesis-hash, ca.crt/],
    [{ token: "secret" }, /name at least one node/],
    [{ url, token: "secret\0" }, /token: the API token must be one line/],
    [{ url, "genesis-hash": "ab" }, /genesis-hash: the hash must have 64/],
    [{ url, "ca.crt": "text" }, /ca.crt: the file has no certificate/],
    [{ url, "ca.crt": damaged }, /ca.crt: the file has a damaged certificate/],
  ];
  for (const [files, expected] of cases) {
    const connectionDir = directoryWith(t, files);
    const isExpected = ({ message }: Error) => expected.test(message) && !message.includes("secret");
    assert.throws(() => configure([], { connectionDir }), isExpected, String(expected));
  }

  process.env.POSNET_API_TOKEN = "secreté";
  assert.throws(() => configure([url], {}), /^TypeError: POSNET_API_TOKEN: the API token must be one line of ASCII: c/);
  process.env.POSNET_CONNECTION_DIR = join(temporaryDirectory(t), "missing");
  await assert.rejects(connect(), /POSNET_CONNECTION_DIR: .*no such file/);
  for (const nodes of [url, new Set([url])]) {
    await assert.rejects(connect(nodes as never), /name at least one node/);
  }
});

test("a token file is read again after five seconds, and its last token outlasts a gap", (t) => {
  const advance = stopClock(t);
  const file = join(directoryWith(t, { token: "first" }), "token");
  process.env.POSNET_API_TOKEN_FILE = file;
  const { token } = configure(["http://a"], {});

  writeFileSync(file, "second");
  advance(4_999);
  assert.equal(token.current(), "first");
  advance(1);
  assert.equal(token.current(), "second");

  for (const text of ["", "not\0valid"]) {
    writeFileSync(file, text);
    assert.equal(token.reread(), "second");
  }
  rmSync(file);
  assert.equal(token.reread(), "second");
});

test("a pipe is read once", (t) => {
  const pipe = join(temporaryDirectory(t), "pipe");
  execFileSync("mkfifo", [pipe]);
  spawn("sh", ["-c", 'echo piped >"$0"', pipe]);
  process.env.POSNET_API_TOKEN_FILE = pipe;

  const { token } = configure(["http://a"], {});
  assert.deepEqual([token.reread(), token.mayChange], ["piped", false]);
});

test("a 401 is repeated at once with a new token, and is an outage until the file has one", async (t) => {
  stopClock(t);
  const node = await FakeServer.start(t);
  const connectionDir = directoryWith(t, { url: node.url, token: "first" });
  const write = (token: string) => writeFileSync(join(connectionDir, "token"), token);
  const net = await connect({ connectionDir, timeout, onOutage: () => write("third") });

  node.token = "second";
  write("second");
  await net.account(address);
  assert.deepEqual(node.tokens.splice(0), ["first", "first", "second"]);

  node.token = "third";
  await net.followEntries({ assets: ["POS"] }).next();
  assert.deepEqual(node.tokens, ["second", "second", "third"]);
});

test("a 401 is final for a token that has never worked, or that the program has set", async (t) => {
  const node = await FakeServer.start(t);
  const connectionDir = directoryWith(t, { url: node.url, token: "filed" });
  node.token = "own";
  const unproven = await connect({ connectionDir, timeout });
  await assert.rejects(unproven.account(address), { code: "unauthorized" });

  const own = await connect({ connectionDir, timeout, token: "own" });
  await own.account(address);
  node.token = "filed";
  await assert.rejects(own.account(address), { code: "unauthorized" });
});

test("a revoked token is reported as such at the deadline", async (t) => {
  const node = await FakeServer.start(t);
  const connectionDir = directoryWith(t, { url: node.url, token: "filed" });
  const net = await connect({ connectionDir, timeout, onOutage: () => t.mock.method(Date, "now", () => Infinity) });
  await net.account(address);

  node.token = "other";
  await assert.rejects(net.account(address), { code: "unauthorized" });
});

test("a proxy's pages are outages once the connection has worked", async (t) => {
  const node = await FakeServer.start(t);
  const net = await connect({ connectionDir: directoryWith(t, { url: node.url }), timeout, token: "own" });
  await net.account(address);

  for (const status of [200, 401, 403, 404, 502]) {
    node.faults = [page(status)];
    assert.equal((await net.account(address)).balance, 5n);
  }
});

test("a node that lacks a route does not speak for one that is restarting", async (t) => {
  const [older, newer] = [await FakeServer.start(t), await FakeServer.start(t)];
  const net = await connect([older.url, newer.url], { timeout });
  const lacking = refusal(404, "not_found");

  older.faults = [lacking, lacking, lacking];
  newer.faults = [page(502)];
  assert.equal((await net.entries().next()).done, false);

  newer.faults = [lacking];
  await assert.rejects(net.entries().next(), { code: "not_found" });
});

test("a directory that leads to no trusted node of its chain fails before the deadline", needsOpenSSL, async (t) => {
  const certificate = selfSigned(t);
  const misnamed = selfSigned(t, "127.0.0.2");
  const secure = await FakeServer.start(t, certificate);
  const other = await FakeServer.start(t, misnamed);
  const proxy = await FakeServer.start(t);
  proxy.faults = Array<Fault>(10).fill(page(404));

  const fails = (files: Record<string, string>, message: RegExp) =>
    assert.rejects(connect({ connectionDir: directoryWith(t, files), timeout }), message);
  await Promise.all([
    fails({ url: proxy.url }, /answered 404: is it a posnet node/),
    fails({ url: secure.url, "ca.crt": misnamed.cert }, /certificate is not trusted/),
    fails({ url: other.url, "ca.crt": misnamed.cert }, /certificate is not trusted.*127\.0\.0\.2/),
    fails({ url: secure.url, "ca.crt": certificate.cert, "genesis-hash": "cd".repeat(32) }, /not a node of the chain/),
  ]);
});

test("ca.crt is read again after a certificate error, and is trusted only for nodes", needsOpenSSL, async (t) => {
  stopClock(t);
  const [first, second] = [selfSigned(t), selfSigned(t)];
  const node = await FakeServer.start(t, first);
  const connectionDir = directoryWith(t, { url: node.url, "ca.crt": first.cert.replaceAll("\n", "\r\n") });
  const outages: Error[] = [];
  const net = await connect({ connectionDir, timeout, onOutage: (error) => outages.push(error) });
  await assert.rejects(fetch(node.url));

  writeFileSync(join(connectionDir, "ca.crt"), first.cert + second.cert);
  for (const certificate of [second, first]) {
    node.serve(certificate);
    await net.account(address);
  }
  assert.deepEqual(outages.filter(({ message }) => message.includes("certificate")), []);
});

test("the authorities of the process count beside ca.crt", needsOpenSSL, async (t) => {
  const [ofProcess, ofDirectory] = [selfSigned(t), selfSigned(t)];
  const node = await FakeServer.start(t, ofProcess);
  const directory = directoryWith(t, { url: node.url, "ca.crt": ofDirectory.cert, extra: ofProcess.cert });

  const extra = join(directory, "extra");
  const program = 'import("@posnet/client").then(({ connect }) => connect())';
  for (const trust of [{ NODE_EXTRA_CA_CERTS: extra }, { NODE_OPTIONS: "--use-openssl-ca", SSL_CERT_FILE: extra }]) {
    const env = { ...process.env, POSNET_CONNECTION_DIR: directory, ...trust };
    await promisify(execFile)(process.execPath, ["--eval", program], { env });
    assert.notEqual(node.tokens.splice(0).length, 0);
  }
});

test("a silent connection and a stalled body end at the deadline", needsOpenSSL, async (t) => {
  const certificate = selfSigned(t);
  const silent: Fault = () => {};
  const stalled: Fault = (response) => response.writeHead(200).write("{");

  const calls = [silent, stalled].flatMap((fault) =>
    [undefined, certificate].map(async (served) => {
      const node = await FakeServer.start(t, served);
      node.faults = [fault];
      const connectionDir = directoryWith(t, { url: node.url, "ca.crt": certificate.cert });
      await assert.rejects(connect({ connectionDir, timeout: 300 }), /no answer within/);
    }),
  );
  await Promise.all(calls);
});
