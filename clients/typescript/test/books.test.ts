import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { connect, type Network } from "../dist/index.js";

const blockHash = "cd".repeat(32);
const emptyPage = { entries: [], next: "4.0.abababab", more: false, firstHeight: 1, height: 3, blockHash };

/** Connects to a node that replaces `fetch`, and records the queries for entries. */
async function connectTo(t: TestContext, queries: object[]): Promise<Network> {
  const headers = { "X-Genesis-Hash": "ab".repeat(32), "X-Losses": "0" };
  t.mock.method(globalThis, "fetch", async (target: string) => {
    const { pathname, searchParams } = new URL(target);
    if (pathname.endsWith("/genesis")) return Response.json({ params: { minFee: 1000 } }, { headers });

    queries.push(Object.fromEntries(searchParams));
    return Response.json(emptyPage, { headers });
  });
  return connect(["http://node.example"]);
}

test("entries begin at the cursor, else at a height, else at a time", async (t) => {
  const queries: object[] = [];
  const net = await connectTo(t, queries);

  await net.entries({ cursor: "9.2.abababab", fromHeight: 7 }).next();
  await net.followEntries({ fromHeight: 7, assets: "*" }).next();
  await net.entries({ since: new Date("2026-03-01"), until: new Date("2026-04-01") }).next();

  assert.deepEqual(queries, [
    { accounts: "*", cursor: "9.2.abababab" },
    { accounts: "*", asset: "*", cursor: "7.0.abababab" },
    { accounts: "*", since: "2026-03-01T00:00:00.000Z", until: "2026-04-01T00:00:00.000Z" },
  ]);
});

/** Answers a request other than that for the genesis. */
type Node = (query: URLSearchParams) => Response;

function answer(body: object, height = 3, status = 200): Response {
  const headers = { "X-Genesis-Hash": "ab".repeat(32), "X-Losses": "0", "X-Final-Height": String(height), "X-Node-Synced": "true" };
  return Response.json(body, { status, headers });
}

function failure(status: number, code: string, details = {}): Response {
  return answer({ error: { code, message: code, details } }, 1, status);
}

/** Connects to nodes that replace `fetch`. */
function connectToNodes(t: TestContext, nodes: Node[]): Promise<Network> {
  t.mock.method(globalThis, "fetch", async (target: string) => {
    const { hostname, pathname, searchParams } = new URL(target);
    if (pathname.endsWith("/genesis")) return answer({ params: { minFee: 1000 } });
    return nodes[parseInt(hostname)]!(searchParams);
  });
  return connect(nodes.map((_, i) => `http://${i}.example`));
}

for (const [status, code] of [[410, "pruned"], [409, "cursor_ahead"]] as const) {
  test(`entries fail with ${code} only if every node says so`, async (t) => {
    const refusing = () => failure(status, code);
    let requests = 0;
    const restarting = () => (requests++ === 0 ? failure(503, "shutting_down") : answer(emptyPage));

    assert.deepEqual((await (await connectToNodes(t, [refusing, restarting])).entries().next()).value, emptyPage);
    await assert.rejects((await connectToNodes(t, [refusing, refusing])).entries().next(), { code });
  });
}

test("a follower learns that the chain was restored to below the height that it has seen", async (t) => {
  const restored: Node = (query) =>
    query.has("minHeight") ? failure(503, "unavailable", { minHeight: 3 }) : failure(409, "cursor_ahead");
  const net = await connectToNodes(t, [restored]);
  await assert.rejects(net.followEntries({ assets: ["POS"], cursor: "4.0.abababab" }).next(), { code: "cursor_ahead" });
});

test("an empty list does not stand for all accounts", async (t) => {
  const net = await connectTo(t, []);
  await assert.rejects(net.entries({ accounts: [] }).next(), TypeError);
  await assert.rejects(net.followEntries({ accounts: [], assets: ["POS"] }).next(), TypeError);
  await assert.rejects(net.balances({ assets: [] }).next(), TypeError);
});
