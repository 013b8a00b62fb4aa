import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";

import { connect, type HistoryOptions, Key, type Network } from "../dist/index.js";

const address = Key.fromSeed(new Uint8Array(32)).address;

/** Answers a request other than that for the genesis. */
type Node = (query: URLSearchParams) => Response;

function answer(body: object, height = 3, status = 200): Response {
  const headers = { "X-Genesis-Hash": "ab".repeat(32), "X-Losses": "0", "X-Final-Height": String(height), "X-Node-Synced": "true" };
  return new Response(JSON.stringify(body), { status, headers });
}

function failure(status: number, code: string, details = {}): Response {
  return answer({ error: { code, message: code, details } }, 1, status);
}

/** Connects to nodes that replace `fetch`. */
function connectTo(t: TestContext, nodes: Node[]): Promise<Network> {
  t.mock.method(globalThis, "fetch", async (target: string) => {
    const { hostname, pathname, searchParams } = new URL(target);
    if (pathname.endsWith("/genesis")) return answer({ params: { minFee: 1000 } });
    return nodes[parseInt(hostname)]!(searchParams);
  });
  return connect(nodes.map((_, i) => `http://${i}.example`));
}

/** A node with one transaction in each block from `firstHeight` to 3. */
function keeping(firstHeight: number): Node {
  const heights = [1, 2, 3].filter((height) => height >= firstHeight);
  const transactions = heights.map((height) => ({ height, tx: { amount: "1", fee: "1" } }));
  return () => answer({ transactions, firstHeight, height: 3, resume: "end" });
}

/** A node that is unavailable for its first request. */
function restarting(node: Node): Node {
  let requests = 0;
  return (query) => (requests++ === 0 ? failure(503, "shutting_down") : node(query));
}

async function heightsIn(net: Network, options: HistoryOptions = {}): Promise<number[]> {
  const heights: number[] = [];
  for await (const { height } of net.history(address, options)) heights.push(height);
  return heights.sort();
}

for (const order of ["asc", "desc"] as const) {
  test(`a history in the order ${order} waits for the node that has not pruned`, async (t) => {
    const net = await connectTo(t, [keeping(3), restarting(keeping(1))]);
    assert.deepEqual(await heightsIn(net, { order }), [1, 2, 3]);
  });
}

test("if every node has pruned, a history is the longest one, or an error on request", async (t) => {
  const net = await connectTo(t, [keeping(3), keeping(2)]);
  assert.deepEqual(await heightsIn(net), [2, 3]);
  await assert.rejects(heightsIn(net, { complete: true }), { code: "pruned" });
});

test("a history fails with cursor_ahead only if every node says so", async (t) => {
  const ahead = () => failure(409, "cursor_ahead");
  const options = { order: "asc", cursor: "start" } as const;
  assert.deepEqual(await heightsIn(await connectTo(t, [ahead, restarting(keeping(1))]), options), [1, 2, 3]);
  await assert.rejects(heightsIn(await connectTo(t, [ahead, ahead]), options), { code: "cursor_ahead" });
});

test("a follower learns that the chain was restored to below the height that it has seen", async (t) => {
  const restored: Node = (query) =>
    query.has("minHeight") ? failure(503, "unavailable", { minHeight: 3 }) : failure(409, "cursor_ahead");
  const net = await connectTo(t, [restored]);
  await assert.rejects(net.follow({ cursor: "4.0" }).next(), { code: "cursor_ahead" });
});
