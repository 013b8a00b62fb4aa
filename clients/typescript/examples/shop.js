// A shop that sells one article at one price, in one asset, and refunds every other payment of that asset. It may be
// killed and restarted at any time. docs/payments.md explains it, with the same shop in Go.
//
//   npm ci && npm run build && node examples/shop.js --key-file shop.pem --asset EURB.812.3 --price 12.50
import { existsSync } from "node:fs";
import { mkdir, open, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";

import { connect, Key, parseUnits } from "@posnet/client";

/** The memo of an order. Strangers choose memos, so the shop never stores or prints any other. */
const orderNumber = /^order-[0-9]+$/;
const refundPrefix = "refund-";

process.on("uncaughtException", (error) => {
  console.error(error.message);
  process.exit(1);
});

const { values: flags } = parseArgs({
  options: {
    nodes: { type: "string", default: process.env.POSNET_CONNECTION_DIR ? "" : "http://127.0.0.1:8050" },
    "key-file": { type: "string", default: "shop.pem" },
    asset: { type: "string" },
    price: { type: "string" },
    data: { type: "string", default: "shop-data" },
  },
});
if (!flags.asset || !flags.price) throw new Error("give --asset and --price, such as --asset EURB.812.3 --price 12.50");

// The error of readFile would print a key that was given in place of its file.
if (!existsSync(flags["key-file"])) {
  let known = resolve(flags["key-file"]);
  while (!existsSync(known) && known !== dirname(known)) known = dirname(known);
  throw new Error(`--key-file: ${join(known, "…")}: no such file (the rest of the name is not shown)`);
}
const key = Key.fromPEM(await readFile(flags["key-file"], "utf8"));
const urls = flags.nodes ? flags.nodes.split(",") : []; // none: those of the connection directory
const net = await connect(urls, { onOutage: (error) => console.error(`node: ${JSON.stringify(error.message)}`) });
const { decimals } = await net.asset(flags.asset);
const price = parseUnits(flags.price, decimals);

// The book stands in for a database: saving it is one transaction. Only one process may use it. It has the cursor, the
// entry that paid each order, and the refunds that are due.
const bookFile = join(flags.data, "book.json");
const book = existsSync(bookFile) ? JSON.parse(await readFile(bookFile, "utf8")) : { orders: {}, refunds: [] };
await mkdir(flags.data, { recursive: true });

/** Replaces the file. A crash leaves the old book or the new one. */
async function saveBook() {
  await writeFile(`${bookFile}.new`, JSON.stringify(book, null, 2), { flush: true });
  await rename(`${bookFile}.new`, bookFile);
  if (process.platform === "win32") return; // it cannot sync directories

  const directory = await open(flags.data);
  await directory.sync();
  await directory.close();
}

/** Says why a payment does not pay an order, or returns undefined if it does. */
function problemWith(payment) {
  if (!orderNumber.test(payment.memo)) return "the memo is not an order number";
  if (payment.amount !== price) return "the amount is not the price";
  if (book.orders[payment.memo]) return "the order is already paid";
  return undefined;
}

/** Saves a page's orders and refunds together with the cursor, so that a crash loses all of them or none. */
async function record(page) {
  if (page.next === book.cursor) return;

  const report = [];
  for (const entry of page.entries) {
    const isRefund = entry.memo.startsWith(refundPrefix); // two shops would send it back and forth
    if (entry.kind !== "received" || isRefund) continue;

    const problem = problemWith(entry);
    if (!problem) {
      book.orders[entry.memo] = entry.id;
      report.push(`${entry.memo} is paid by ${entry.counterparty}`);
      continue;
    }

    const name = refundPrefix + entry.id; // the same after a crash
    book.refunds.push({ name, to: entry.counterparty, asset: entry.asset, amount: String(entry.amount) });
    report.push(`${name} is due: ${problem}`);
  }

  book.cursor = page.next;
  book.blockHash = page.blockHash;
  await saveBook();
  for (const line of report) console.log(line);
}

/**
 * Reports whether a refund is finished. Repeating it is safe, because the chain pays its name once. The name is also
 * the memo, so that each refund is an invoice of its own: with a fixed memo, a customer's second refund would be refused.
 * Only a payment or a cancellation finishes it: after a refusal, the request of an earlier attempt may still arrive.
 */
async function pay({ name, to, asset, amount }) {
  try {
    await net.pay(key, { once: name, to, asset, amount: BigInt(amount), memo: name });
    console.log(`${name} is paid to ${to}`);
  } catch (error) {
    if (error.code !== "cancelled") {
      console.error(`${name} is still due: ${JSON.stringify(error.message)}`);
      return false;
    }
    console.log(`${name} is cancelled`);
  }
  return true;
}

/** Tries each refund that is due, and removes the finished ones from the book. */
async function payRefunds() {
  if (book.refunds.length === 0) return;

  const finished = await Promise.all(book.refunds.map(pay));
  book.refunds = book.refunds.filter((_, i) => !finished[i]);
  await saveBook();
}

// The entries of one asset include what deals pay, and no other asset, however similar its name. A new book begins now.
const query = { accounts: [key.address], assets: [flags.asset], cursor: book.cursor, blockHash: book.blockHash };
for await (const page of net.followEntries(query)) {
  const isNew = !book.cursor;
  await record(page);
  if (isNew) console.log(`open: pay ${flags.asset} to ${key.address}`);

  // A page also comes when nothing happens, so a refund that has failed is tried again.
  await payRefunds();
}
