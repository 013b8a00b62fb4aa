// Reads an account and the tickets of many of its payments in one request.
import { type Account, expect, readAccount } from "./answers.js";
import type * as api from "./api.js";
import type { Question } from "./chain.js";
import { Gatherer, type Joined, type Member } from "./gatherer.js";
import type { SharedRequests } from "./shared-requests.js";
import { hasTickets } from "./ticket.js";

const mostTickets = 256;

interface Read extends Member {
  tickets: bigint[];
}

interface Tickets {
  account: Account;
  unused: Set<bigint>;
}

export class SharedReads {
  /** Whether the last account that a call has read had tickets. A lone call then saves requests by a shared read. */
  hasTickets = false;

  readonly #requests: SharedRequests;
  readonly #gatherer: Gatherer<string, Read, Account | undefined>;

  constructor(requests: SharedRequests) {
    this.#requests = requests;
    this.#gatherer = new Gatherer({
      mostCalls: mostTickets,
      mostSize: mostTickets,
      sendsOne: () => this.hasTickets,
      send: (address: string, reads: Read[], signal: AbortSignal) => this.#send(address, reads, signal),
    });
  }

  /**
   * The shared answer is the account, if the chain has tickets and all of these are unused. Otherwise the call has
   * learnt nothing. Until `hasTickets` is set, a call that finds no other runs `alone`.
   */
  async join<Own>(
    address: string,
    tickets: bigint[],
    deadline: number,
    alone: () => Promise<Own>,
  ): Promise<Joined<Own, Account | undefined>> {
    if (!(await this.#requests.admits(deadline))) return { own: await alone() };
    return this.#gatherer.join(address, { tickets, size: tickets.length, deadline }, alone);
  }

  async #send(address: string, reads: Read[], signal: AbortSignal): Promise<(Account | undefined)[]> {
    const question = ticketsQuestion(address, reads.flatMap(({ tickets }) => tickets));
    const { reply } = await this.#requests.ask(reads, { ...question, signal });
    if (!reply || !hasTickets(reply.answer.account)) return [];

    const { account, unused } = reply.answer;
    return reads.map(({ tickets }) => (tickets.every((ticket) => unused.has(ticket)) ? account : undefined));
  }
}

function ticketsQuestion(address: string, tickets: bigint[]): Question<Tickets> {
  return {
    path: `/accounts/${address}/tickets`,
    query: { tickets: tickets.join(",") },
    heightOf: ({ account }) => account.height,
    read(json) {
      const { account, unused } = json as api.TicketBatch;
      expect(Array.isArray(unused), "list of tickets");
      return { account: readAccount(account, address), unused: new Set(unused.map(BigInt)) };
    },
  };
}
