// The rules of "Names" and "Invoices" in docs/protocol.md, for a fake chain.
import { bytesToHex } from "@noble/hashes/utils.js";

import { fieldOf, invoicesOf } from "../dist/name-field.js";
import { isTicket, ticketOf } from "../dist/ticket.js";
import type { Body } from "../dist/transaction.js";

export interface TicketRecord {
  tx: Body;
  tag?: string | undefined;
  content?: string | undefined;
  unpaid?: number | undefined;
}

export function tagIn(tx: Body): string | undefined {
  const field = fieldOf(tx);
  return field && bytesToHex(field.tag);
}

/** The records after a list of final transactions. */
export class FakeLedger {
  readonly invoices = new Map<string, { tx: Body; owner: string | undefined }>();
  readonly #tickets = new Map<string, TicketRecord>();

  constructor(final: Body[]) {
    for (const tx of final) {
      if (isTicket(tx.nonce)) this.#useTickets(tx);
      for (const [part, invoice] of invoicesOf(tx).entries()) {
        const owner = fieldOf(tx)?.again.includes(part) ? undefined : tagIn(tx);
        if (invoice && !this.invoices.has(invoice)) this.invoices.set(invoice, { tx, owner });
      }
    }
  }

  record(from: string, nonce: bigint, tag?: string): TicketRecord | undefined {
    return this.#tickets.get(this.#key(from, nonce, tag));
  }

  /** The record that keeps a transaction with a ticket from becoming final. */
  rival(tx: Body): TicketRecord | undefined {
    const field = fieldOf(tx);
    const own = this.record(tx.from, tx.nonce, tagIn(tx));
    const stopsRun = field?.deals === 0n && own?.content && own.unpaid;
    if (!field || (own && !stopsRun)) return own;

    const other = field.also ? this.record(tx.from, field.also) : this.record(tx.from, ticketOf(field.tag), tagIn(tx));
    const excludes = field.also ? !other?.tag : other?.content !== bytesToHex(field.content);
    return excludes ? other : undefined;
  }

  /** The first payment of a transaction whose invoice has another owner, and the transaction that has paid that. */
  paidInvoice(tx: Body): { part: number; by: Body } | undefined {
    for (const [part, invoice] of invoicesOf(tx).entries()) {
      const paid = this.invoices.get(invoice ?? "");
      if (paid && paid.owner !== tagIn(tx) && !fieldOf(tx)?.again.includes(part)) return { part, by: paid.tx };
    }
    return undefined;
  }

  #useTickets(tx: Body): void {
    const field = fieldOf(tx);
    const tag = tagIn(tx);
    const write = (nonce: bigint, record: TicketRecord) => this.#tickets.set(this.#key(tx.from, nonce, tag), record);
    if (!field) return void write(tx.nonce, { tx });

    const content = bytesToHex(field.content) || undefined;
    const further = content ? tx.nonce : field.also;
    const before = this.record(tx.from, ticketOf(field.tag), tag)?.unpaid ?? Number(field.deals);
    if (!this.record(tx.from, further, tag)) write(further, { tx, tag, content });
    write(ticketOf(field.tag), { tx, tag, content, unpaid: (content ? before - 1 : before) || undefined });
  }

  #key(from: string, nonce: bigint, tag: string | undefined): string {
    const first = `${from} ${nonce}`;
    const taker = this.#tickets.get(first)?.tag;
    return tag && taker && taker !== tag ? `${first} ${tag}` : first;
  }
}
