// Reads an account and the tickets of many of its payments in one request.
import { type Account, expect, readAccount } from "./answers.js";
import type * as api from "./api.js";
import type { Question } from "./chain.js";
import { Gatherer, type Member } from "./gatherer.js";
import type { Nodes } from "./nodes.js";
import type { SharedRequests } from "./shared-requests.js";
import { hasTickets, readTicket, type Ticket } from "./ticket.js";

const mostTickets = 256;

interface Read extends Member {
  tickets: bigint[];
}

/** What a shared read has shown. Any ticket may be missing. */
export interface Shown {
  account: Account;
  tickets: Map<bigint, Ticket>;
}

export class SharedReads {
  readonly #nodes: Nodes;
  readonly #requests: SharedRequests;
  readonly #gatherer: Gatherer<string, Read, Shown>;

  constructor(nodes: Nodes, requests: SharedRequests) {
    this.#nodes = nodes;
    this.#requests = requests;
    this.#gatherer = new Gatherer({
      mostCalls: mostTickets,
      mostSize: mostTickets,
      send: (address: string, reads: Read[], signal: AbortSignal) => this.#send(address, reads, signal),
    });
  }

  /** Returns undefined if the request has failed, or the chain has no tickets. A call that finds no other makes it alone. */
  async join(address: string, tickets: bigint[], deadline: number, signal?: AbortSignal): Promise<Shown | undefined> {
    const read = { tickets, size: tickets.length, deadline, signal };
    const alone = async () => (await this.#send(address, [read], signal))[0];
    if (!(await this.#requests.admits(deadline, signal))) return alone();

    const joined = await this.#gatherer.join(address, read, alone);
    return "own" in joined ? joined.own : joined.shared;
  }

  async #send(address: string, reads: Read[], signal: AbortSignal | undefined): Promise<Shown[]> {
    const seen = this.#nodes.chain.lossMark;
    const question = ticketsQuestion(address, reads.flatMap(({ tickets }) => tickets));
    const { reply } = await this.#requests.ask(reads, { ...question, signal });
    if (!reply || !hasTickets(reply.answer.account)) return [];

    const showsEarlier = [...reply.answer.tickets.values()].some(({ usedBy }) => usedBy);
    const deadline = Math.max(...reads.map((read) => read.deadline));
    if (showsEarlier && (await this.#nodes.outdates(seen, deadline, signal))) return [];
    return reads.map(() => reply.answer);
  }
}

function ticketsQuestion(from: string, nonces: bigint[]): Question<Shown> {
  return {
    path: `/accounts/${from}/tickets`,
    query: { tickets: nonces.join(","), records: "true" },
    heightOf: ({ account }) => account.height,
    accountOf: ({ account }) => account,
    read(json) {
      const { account, unused, records = [] } = json as api.TicketBatch;
      expect(Array.isArray(unused), "list of tickets");

      const tickets = new Map<bigint, Ticket>(unused.map((nonce) => [BigInt(nonce), { height: account.height }]));
      for (const record of records) {
        const nonce = BigInt(record.ticket);
        tickets.set(nonce, readTicket(record, { from, nonce }));
      }
      return { account: readAccount(account, from), tickets };
    },
  };
}
