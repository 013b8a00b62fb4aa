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

test("an empty list does not stand for all accounts", async (t) => {
  const net = await connectTo(t, []);
  await assert.rejects(net.entries({ accounts: [] }).next(), TypeError);
  await assert.rejects(net.followEntries({ accounts: [], assets: ["POS"] }).next(), TypeError);
  await assert.rejects(net.balances({ assets: [] }).next(), TypeError);
});
