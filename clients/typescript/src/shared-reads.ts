// Reads an account and the tickets of many of its payments in one request.
import { type Account, expect, readAccount } from "./answers.js";
import type * as api from "./api.js";
import type { Question } from "./chain.js";
import { Gatherer, type Joined, type Member } from "./gatherer.js";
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
  /** Whether the last account that a call has read had tickets. A lone call then saves requests by a shared read. */
  hasTickets = false;

  readonly #nodes: Nodes;
  readonly #requests: SharedRequests;
  readonly #gatherer: Gatherer<string, Read, Shown>;

  constructor(nodes: Nodes, requests: SharedRequests) {
    this.#nodes = nodes;
    this.#requests = requests;
    this.#gatherer = new Gatherer({
      mostCalls: mostTickets,
      mostSize: mostTickets,
      sendsOne: () => this.hasTickets,
      send: (address: string, reads: Read[], signal: AbortSignal) => this.#send(address, reads, signal),
    });
  }

  /** It has a shared answer only if the chain has tickets. Until `hasTickets` is set, a lone call runs `alone`. */
  async join<Own>(
    address: string,
    tickets: bigint[],
    deadline: number,
    alone: () => Promise<Own>,
    signal?: AbortSignal,
  ): Promise<Joined<Own, Shown>> {
    if (!(await this.#requests.admits(deadline, signal))) return { own: await alone() };
    return this.#gatherer.join(address, { tickets, size: tickets.length, deadline, signal }, alone);
  }

  async #send(address: string, reads: Read[], signal: AbortSignal): Promise<Shown[]> {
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
