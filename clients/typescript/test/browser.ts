import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A browser on this machine: CHROMIUM, or what is installed. If it does not start, its tests fail. */
export const chromium =
  process.env.CHROMIUM ||
  ["chromium", "chromium-browser", "google-chrome"].find((program) => !spawnSync(program, ["--version"]).error);

// The package and what it needs, as they are installed: no bundler takes part.
const imports = {
  "@posnet/client": "/dist/index.js",
  "@noble/ed25519": "/node_modules/@noble/ed25519/index.js",
  "@noble/hashes/": "/node_modules/@noble/hashes/",
};

/**
 * Opens a page on plain HTTP, under a name that is not this machine's, so that the browser holds nothing back less than on the Internet. `script` is
 * the body of an async function in the page. Returns what it returns.
 */
export async function inPage(script: string): Promise<unknown> {
  if (!chromium) throw new Error("no Chromium is installed: apt-get install chromium, or name one in CHROMIUM");
  const page = `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">
    <script type="importmap">${JSON.stringify({ imports })}</script>
    <script type="module">
      const tell = (what) => fetch("/told", { method: "POST", body: JSON.stringify(what) });
      (async () => { ${script} })().then((result) => tell({ result }), (error) => tell({ error: String(error) }));
    </script>`;
  const { promise: told, resolve: tell } = Promise.withResolvers<string>();
  const server = createServer(async (req, res) => {
    if (req.url === "/told") tell(Buffer.concat(await req.toArray()).toString());
    if (req.url === "/" || req.url === "/told") return void res.writeHead(200, { "Content-Type": "text/html" }).end(page);
    try {
      res.writeHead(200, { "Content-Type": "text/javascript" }).end(readFileSync(new URL(`..${req.url}`, import.meta.url)));
    } catch {
      res.writeHead(404).end();
    }
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const profile = mkdtempSync(join(tmpdir(), "posnet-browser-"));
  const logFile = join(profile, "stderr.log");
  const log = openSync(logFile, "w");
  const browser = spawn(chromium, [
    "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
    "--host-resolver-rules=MAP shop.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", // nobody else is asked for anything
    `--user-data-dir=${profile}`,
    ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []), // it does not start as root otherwise
    `http://shop.example:${(server.address() as AddressInfo).port}/`,
  ], { stdio: ["ignore", "ignore", log], detached: true }); // a group of its own
  closeSync(log);
  const ended = once(browser, "exit");
  const failure = ended.then(() => JSON.stringify({ error: `${chromium} ended:\n${readFileSync(logFile, "utf8")}` }));
  try {
    const text = await Promise.race([told, failure]);
    const { result, error } = JSON.parse(text) as { result?: unknown; error?: string };
    if (error) throw new Error(error);
    return result;
  } finally {
    try {
      process.kill(-browser.pid!, "SIGKILL"); // with its helpers, which write to the profile
    } catch {
      // it has ended
    }
    await ended;
    server.close();
    server.closeAllConnections();
    rmSync(profile, { recursive: true, force: true, maxRetries: 10 });
  }
}
