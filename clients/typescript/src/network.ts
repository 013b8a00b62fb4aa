import { parseAddress } from "./address.js";
import { type Account, accountQuestion, type Event, type HistoryTx } from "./answers.js";
import type { BalancePage, EntryPage } from "./book-pages.js";
import * as books from "./books.js";
import { follow, type FollowOptions } from "./follow.js";
import { history, type HistoryOptions } from "./history.js";
import { Nodes } from "./nodes.js";
import type { Outbox } from "./outbox.js";
import type { Paid } from "./outcome.js";
import { type Connection, type Payment, PaymentCall } from "./payment.js";
import type { Signer } from "./signed.js";
import { tokenFromEnvironment } from "./token.js";
import { Turns } from "./turns.js";

export interface ConnectOptions {
  /** How long each call tries, in milliseconds. The default is 60,000. */
  timeout?: number | undefined;
  /** The API token. The default comes from the environment: POSNET_API_TOKEN, else the file POSNET_API_TOKEN_FILE. */
  token?: string | undefined;
  /** The chain to use, as 64 hexadecimal digits. The default is that of the first listed node that answers. */
  genesisHash?: string | undefined;
}

/** Connects to a network by some of its nodes, of which one must answer. A URL may contain `user:password@`. */
export async function connect(urls: string[], options: ConnectOptions = {}): Promise<Network> {
  const { timeout = 60_000, token = tokenFromEnvironment(), genesisHash } = options;
  if (!/^[ -~]*$/.test(token.trim())) {
    throw new TypeError("the API token must be one line of ASCII: copy it again");
  }
  if (genesisHash !== undefined && !/^[0-9a-f]{64}$/i.test(genesisHash)) {
    throw new TypeError("genesisHash must have 64 hexadecimal digits: copy it from 'posnet query status'");
  }

  const nodes = new Nodes(urls, token.trim(), genesisHash?.toLowerCase() ?? "");
  const { answer: genesisFee } = await nodes.ask({
    path: "/genesis",
    read: (json) => BigInt((json as { params: { minFee: number } }).params.minFee),
    deadline: Date.now() + timeout,
  });
  return new Network({ nodes, turns: new Turns(), genesisFee, timeout });
}

export class Network {
  readonly #connection: Connection;

  /** Use `connect`. */
  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /**
   * Pays, and returns when the payment is final. After the error `not_known`, call it again with the same name and
   * outbox. After `cancelled`, the name never pays. Any other error means that no node has accepted the payment.
   */
  async pay(signer: Signer, payment: Payment, outbox: Outbox): Promise<Paid> {
    return new PaymentCall(this.#connection, signer, payment, outbox).run();
  }

  /** Balance and stake of an account, including every block that this connection has seen. An unused one is empty. */
  async account(address: string): Promise<Account> {
    parseAddress(address);
    const { nodes, timeout } = this.#connection;
    const { answer } = await nodes.ask({ ...accountQuestion(address), deadline: Date.now() + timeout });
    return answer;
  }

  /** The final transactions of an account. It returns a cursor from which `follow` or a later `history` resumes. */
  history(address: string, options: HistoryOptions = {}): AsyncGenerator<HistoryTx, string, void> {
    return history(this.#connection.nodes, this.#connection.timeout, address, options);
  }

  /** Events as they become final, without gaps: when a node fails, the next one continues at the same position. */
  follow(options: FollowOptions = {}): AsyncGenerator<Event, never, void> {
    return follow(this.#connection.nodes, options);
  }

  /** Pages of the changes of balances that are final now, fees and stake included. */
  entries(options: books.EntryOptions = {}): AsyncGenerator<EntryPage, void, void> {
    return books.entries(this.#connection.nodes, this.#connection.timeout, options);
  }

  /** Pages of entries as they become final. The first comes at once, and an empty one only advances the cursor. */
  followEntries(options: books.FollowEntriesOptions = {}): AsyncGenerator<Required<EntryPage>, never, void> {
    return books.followEntries(this.#connection.nodes, options);
  }

  /** Pages of balances, each at its own height. */
  balances(options: books.BalanceOptions = {}): AsyncGenerator<BalancePage, void, void> {
    return books.balances(this.#connection.nodes, this.#connection.timeout, options);
  }
}
