// The file in which a transaction collects its approvals. "Approval files" in docs/client-rules.md specifies it.
import { bytesToHex, hexToBytes, utf8ToBytes } from "@noble/hashes/utils.js";

import { parseAddress } from "./address.js";
import type { Approval } from "./api.js";
import { asText } from "./arguments.js";
import { reason } from "./errors.js";
import { nameIn } from "./file-name.js";
import { checkField } from "./name-field.js";
import { normalised } from "./order.js";
import { paymentsOf } from "./parts.js";
import { checkApproval } from "./signed.js";
import { formatSize } from "./size.js";
import { isTicket, ticketFor } from "./ticket.js";
import { type Body, checkBody, decodeBody, encode, encodeSigned, idOf } from "./transaction.js";

export const mostApprovals = 16;
/** The length of the longest name that a file carries, in bytes. */
export const longestName = 1024;
/** Version 2 is a request, which holds several files. */
const namelessVersion = 1;
const namedVersion = 3;
const longestFile = 64 * 1024;

/** A transaction with a ticket, and its verified approvals so far. It never changes. */
export class ApprovalFile {
  readonly genesisHash: string;
  /** Of the transaction. */
  readonly id: string;
  /** Ascending by account, then key. */
  readonly approvals: readonly Readonly<Approval>[];
  readonly #encoding: Uint8Array;
  readonly #name: string | undefined;

  /** Use `Network.propose` or `ApprovalFile.parse`. */
  constructor(genesisHash: string, tx: Body, approvals: readonly Approval[], name?: string) {
    if (!/^[0-9a-f]{64}$/.test(genesisHash)) throw new TypeError("the genesis hash is invalid");
    if (!isTicket(tx.nonce)) throw new TypeError("the transaction has no ticket");
    if (tx.validUntil === 0n) throw new TypeError("the transaction has no expiry");
    if (approvals.length > mostApprovals) throw new TypeError(`at most ${mostApprovals} approvals are allowed`);
    checkBody(tx);
    paymentsOf(tx); // throws for a malformed deal

    this.genesisHash = genesisHash;
    this.id = idOf(tx);
    this.approvals = Object.freeze(approvals.map((approval) => Object.freeze({ ...approval })));
    this.#encoding = encode(tx);
    this.#name = name && ticketFor(genesisHash, name) === tx.nonce ? name : undefined;
    checkField(genesisHash, this.#name, tx);

    for (const [i, approval] of approvals.entries()) {
      const ascends = i === 0 || compareApprovals(approvals[i - 1]!, approval) < 0;
      if (!ascends) throw new TypeError(`approval ${i + 1} is out of order or repeated`);
      checkApproval(genesisHash, this.id, approval);
    }
  }

  /** Reads a file of any client or of the command line, and verifies its signatures. It throws a TypeError. */
  static parse(text: string): ApprovalFile {
    try {
      return read(asText("text", text));
    } catch (cause) {
      throw new TypeError(`this is not a valid approval file: ${reason(cause)}`, { cause });
    }
  }

  /** The name of the payment, if the file has one whose ticket the transaction has. Escape it before printing it. */
  get name(): string | undefined {
    return this.#name;
  }

  /** The transaction, decoded from the bytes that are approved. */
  get tx(): Body {
    return decodeBody(this.#encoding);
  }

  /** The encoding that nodes accept once no approval is missing. */
  signed(): Uint8Array {
    return encodeSigned(this.tx, new Uint8Array(64), this.approvals);
  }

  toJSON(): object {
    const name = this.#name;
    const head = name && utf8ToBytes(name).length <= longestName ? { version: namedVersion, name } : { version: namelessVersion };
    return { ...head, genesisHash: this.genesisHash, tx: bytesToHex(this.#encoding), approvals: this.approvals };
  }

  /** The text of the file. */
  toString(): string {
    return `${JSON.stringify(this, undefined, 2)}\n`;
  }
}

/** Orders approvals by the bytes of the account, then of the key. */
export function compareApprovals(a: Approval, b: Approval): number {
  const rank = ({ account, key }: Approval) => bytesToHex(parseAddress(account)) + bytesToHex(parseAddress(key));
  return Number(rank(a) > rank(b)) - Number(rank(a) < rank(b));
}

interface Stored {
  version: number;
  name?: string;
  genesisHash: string;
  tx: string;
  approvals: Approval[];
}

function read(text: string): ApprovalFile {
  if (text.length > longestFile) throw new Error(`it has more than ${formatSize(longestFile)}`);

  const stored = JSON.parse(text.trim()) as Stored;
  if ("files" in stored) throw new Error("it is a request of several transactions, which only 'posnet tx' and a desk read");
  if (stored.version > namedVersion) throw new Error("it is of a later version: update this client");
  if (![namelessVersion, namedVersion].includes(stored.version)) throw new Error(`version must be ${namelessVersion} or ${namedVersion}`);

  // Outside strings, each colon is that of a field. JSON.parse hides a repeated one, which another program could read differently.
  const fields = text.replace(/"(?:[^"\\]|\\.)*"/g, "").split(":").length - 1;
  if (fields !== ("name" in stored ? 5 : 4) + 3 * stored.approvals?.length) throw new Error("a field is missing, unknown or repeated");

  const approvals = stored.approvals.map(({ account, key, signature }) => ({
    account: normalised(account),
    key: normalised(key),
    signature: signature.toLowerCase(),
  }));
  const name = asText("name", stored.name ?? "");
  const file = new ApprovalFile(stored.genesisHash.toLowerCase(), decodeBody(hexToBytes(stored.tx)), approvals, name || nameIn(text));
  if (name && !file.name) throw new Error(`its transaction does not belong to the name ${JSON.stringify(name)}`);
  return file;
}
