// A shop that records each payment with the order number in its memo, and pays a tenth to a supplier. It may be killed
// and restarted at any time. docs/payments.md explains it, with the same shop in Go.
//
//   npm ci && npm run build && node examples/shop.js --key-file shop.pem --supplier pos1… --data shop-data
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";

import { connect, Key, pos } from "@posnet/client";
import { fileOutbox } from "@posnet/client/node";

const { values: flags } = parseArgs({
  options: {
    nodes: { type: "string", default: process.env.POSNET_CONNECTION_DIR ? "" : "http://127.0.0.1:8050" },
    "key-file": { type: "string", default: "shop.pem" },
    supplier: { type: "string" },
    data: { type: "string", default: "shop-data" },
  },
});
const outboxDirectory = join(flags.data, "outbox");
const files = fileOutbox(outboxDirectory);

/** Earlier releases of this shop stored each payment in a file without an extension. */
async function readEarlierFormat(name) {
  try {
    return await readFile(join(outboxDirectory, name), "utf8");
  } catch (error) {
    if (error.code === "ENOENT") return undefined;
    throw error;
  }
}

/** A new program can use fileOutbox directly. */
const outbox = {
  get: async (name) => (await files.get(name)) ?? (await readEarlierFormat(name)),
  put: async (name, signed, replaces) => files.put(name, signed, (await files.get(name)) ? replaces : undefined),
  impliesTickets: () => files.impliesTickets(),
};

const key = Key.fromPEM(await readFile(flags["key-file"], "utf8"));
const urls = flags.nodes ? flags.nodes.split(",") : []; // none: those of the connection directory
const net = await connect(urls, { onOutage: (error) => console.error(`node: ${quote(error.message)}`) });

/** Quotes untrusted text, so that it cannot start a line, control the terminal or change the writing direction. */
function quote(text) {
  const escape = (character) => `\\u{${character.codePointAt(0).toString(16)}}`;
  return JSON.stringify(text).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, escape);
}

/** Pays a tenth of an order to the supplier, unless the order is too small for the share and its fee. */
async function payShare(payment, amount, memo) {
  const tenth = amount / 10n;
  if (!flags.supplier || tenth === 0n) return;

  const stored = await outbox.get(payment);
  if (!stored) {
    const { minFee = "0" } = await net.account(key.address);
    if (tenth + BigInt(minFee) > amount) return;
  }
  await net.pay(key, { to: flags.supplier, amount: tenth, memo, once: payment }, outbox);
}

/** Retries until the share is paid or cancelled. It never throws, because one order must not close the shop. */
async function share(payment, amount, memo) {
  for (let pause = 1_000; ; pause = Math.min(2 * pause, 60_000)) {
    try {
      await payShare(payment, amount, memo);
      return;
    } catch (error) {
      console.error(`share of ${payment}: ${quote(error.message)}`);
      if (error.code === "cancelled") return;
    }
    await sleep(pause);
  }
}

// The book has a line for each payment, with the position behind it: a real shop writes both into its database, in one transaction.
const book = await open(join(flags.data, "orders"), "a+");
const text = await book.readFile("utf8");
const whole = text.slice(0, text.lastIndexOf("\n") + 1); // a line that a crash cut is forgotten: its payment comes again
await book.truncate(Buffer.byteLength(whole));
let cursor;
for (const line of whole.split("\n").slice(0, -1)) {
  const order = JSON.parse(line);
  cursor = order.cursor;
  if (order.payment) void share(order.payment, BigInt(order.amount), order.memo); // it may have been under way
}
async function write(order) {
  await book.appendFile(`${JSON.stringify(order)}\n`);
  await book.sync();
}

for await (const event of net.follow({ accounts: [key.address], cursor })) {
  if (event.event === "position" && !cursor) {
    cursor = event.id; // the shop opens: what is paid from now on counts
    await write({ cursor });
    console.log(`open: pay to ${key.address}`);
  }
  if (event.event !== "tx") continue;
  const { id, kind, from, to, amount, memo, memoHex } = event.data.tx;
  if (kind !== "transfer" || to !== key.address || from === to) continue;
  await write({ cursor: event.id, payment: id, amount: String(amount), memo, memoHex });
  console.log(`order ${memoHex ? `0x${memoHex}` : quote(memo)}: ${pos(amount)} POS from ${from}`);
  void share(id, amount, memo);
}
