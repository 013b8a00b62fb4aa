// Invoices that another name has paid. "Paid invoices" in docs/client-rules.md specifies it.
import { bytesToHex } from "@noble/hashes/utils.js";

import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import { type EarlierPayment, InvoicePaidError } from "./errors.js";
import { fieldOf, invoicesOf } from "./name-field.js";
import type { Order } from "./order.js";
import { paymentsOf, samePayments } from "./parts.js";
import type { Connection } from "./payment.js";
import { type Body, equalBytes, equalContents } from "./transaction.js";

/** For how long the earlier payment is searched, in milliseconds. It only improves an error. */
const searchTime = 3_000;

/** Throws if the chain would refuse an order with the field for one of its invoices. */
export async function checkInvoices(connection: Connection, order: Order, deadline: number): Promise<void> {
  const { want } = order;
  const field = fieldOf(want);
  if (!field) return;

  const claims = invoicesOf(want).flatMap((invoice, part) => (invoice && !field.again.includes(part) ? [{ invoice, part }] : []));
  if (claims.length === 0) return;

  const isForeign = ({ paidAt, owned }: api.Invoice) => paidAt > 0 && !owned;
  const { invoices } = await connection.nodes.asker(deadline, connection.signal)<api.InvoiceBatch>({
    method: "POST",
    path: "/invoices/read",
    body: JSON.stringify({ invoices: claims.map(({ invoice }) => invoice), from: want.from, name: bytesToHex(field.tag) }),
    heightOf: ({ height }) => height,
    showsEarlier: (batch) => batch.invoices.some(isForeign),
    read(json) {
      const batch = json as api.InvoiceBatch;
      expect(isCount(batch.height) && batch.invoices.length === claims.length, "height or number of invoices");
      expect(batch.invoices.every(({ invoice, paidAt }, i) => invoice === claims[i]!.invoice && isCount(paidAt)), "invoice");
      return batch;
    },
  });

  const at = invoices.findIndex(isForeign);
  if (at >= 0) throw await invoicePaid(connection, order.name, want, { part: claims[at]!.part, height: invoices[at]!.paidAt });
}

/** Whether the refusal of `refused` for a paid invoice holds for `other` too. `again` counts parts, so their order then matters. */
export function sharesRefusal(refused: Body, other: Body): boolean {
  const isSame = fieldOf(refused)?.again.length ? equalContents : samePayments;
  return equalBytes(refused.name, other.name) && isSame(refused, other);
}

/** The caller's error for a part of a transaction whose invoice was paid at a height. */
export async function invoicePaid(
  connection: Connection,
  name: string,
  tx: Body,
  { part, height }: Pick<InvoicePaidError, "part" | "height">,
): Promise<InvoicePaidError> {
  const payments = paymentsOf(tx);
  const invoice = invoicesOf(tx)[part];
  const earlier = invoice ? await findPayment(connection, invoice, height) : undefined;

  const payment = payments[part];
  const memo = new TextDecoder().decode(payment?.memo).trim();
  const which = payments.length > 1 ? `part ${part + 1} of "${name}"` : `"${name}"`;
  const what = `the invoice ${JSON.stringify(memo || name)}${payment ? ` of ${payment.to}` : ""}`;
  const when = earlier ? `on ${earlier.time.slice(0, 10)}, by transaction ${earlier.id} in block ${height}` : `in block ${height}`;
  const waysOn = "If this is a further payment, add its period or instalment to the memo, or set `again: true`";
  return new InvoicePaidError(`${which} is refused, because ${what} was already paid ${when}. ${waysOn}`, part, height, earlier);
}

/** Asks each node once. The answer is not worth waiting for a node that is down. */
async function findPayment({ nodes, signal }: Connection, invoice: string, height: number): Promise<EarlierPayment | undefined> {
  const read = (json: unknown): EarlierPayment => {
    const found = json as api.InvoicePayment;
    expect(/^[0-9a-f]{64}$/.test(found.id) && found.height === height, "payment of the invoice");
    return { id: found.id, time: new Date(found.time).toISOString(), amount: BigInt(found.amount) };
  };

  for await (const reply of nodes.round({ path: `/invoices/${invoice}/payment`, read, deadline: Date.now() + searchTime, signal }, 0)) {
    if (reply.kind === "answer") return reply.answer;
  }
  return undefined;
}
