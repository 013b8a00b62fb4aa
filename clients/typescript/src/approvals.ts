// Proposes, shows, approves, merges and sends approval files. Durations are in milliseconds.
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

import { type Agreement, type Ask, counts, readAgreement, readAssets, stillMissing } from "./agreement.js";
import { accountQuestion } from "./answers.js";
import type { Approval, MissingApprovals } from "./api.js";
import { ApprovalFile, compareApprovals, longestName, mostApprovals } from "./approval-file.js";
import { addressOfSigner, asAddress, asTime } from "./arguments.js";
import { assetQuestion } from "./asset.js";
import { withoutPos } from "./cancellation.js";
import { conflict } from "./conflict.js";
import { Delay } from "./delay.js";
import { PosnetError } from "./errors.js";
import { awaitTickets } from "./first-block.js";
import {
  findUsedBy, isCancelled, isTaken, leavesOpen, type NamedTicket, readDecidingTicket, readEveryTicket, visibleCancellation,
} from "./name-state.js";
import { aliasesOf, checkNewName, fileAliasesOf, isDealOf, runOf } from "./names.js";
import { type CallOptions, callOptions, type OutboxOption } from "./options.js";
import { checkRecipient, feeRate, type Order } from "./order.js";
import type { Paid } from "./outcome.js";
import { paymentsOf, samePayments, weightOf } from "./parts.js";
import { abortable, storedWithTicket } from "./pay.js";
import type { Connection } from "./payment.js";
import { signApproval, type Signer } from "./signed.js";
import { formatSize } from "./size.js";
import { TicketCall } from "./ticket-call.js";
import { cancelsTicket, ticketFor } from "./ticket.js";
import { type Body, firstTime } from "./transaction.js";

const hour = 3_600_000;
const usualValidity = 7 * 24 * hour;
const exchangeValidity = hour;
/** How long an account lets another one decide whether it gives, unless it accepts more. */
const longestOption = 2 * hour;

export interface ProposeOptions extends CallOptions, OutboxOption {
  /** For how long the file is valid, in milliseconds. The default is 7 days, or an hour if another account gives. */
  validFor?: number | undefined;
}

export const proposeOptions = ["validFor", "outbox", ...callOptions] as const;

export interface ApproveOptions extends CallOptions {
  /** The account for which the key approves. The default is the signer's address. */
  for?: string | undefined;
  /** Accepts an expiry up to this time when giving in another account's deal. Two hours are always accepted. */
  validUntil?: Date | undefined;
  /** The name of the payment. The sender's approvers must give it if the file has lost it. */
  once?: string | undefined;
}

export const approveOptions = ["for", "validUntil", "once", ...callOptions] as const;

export interface SendOptions extends CallOptions {
  /** The name of the payment. It is needed if the file has lost it, and only its sender pays. */
  once?: string | undefined;
}

export const sendOptions = ["once", ...callOptions] as const;

/** One payment of an approval file, in base units and with its effective memo, which is untrusted. */
export interface ProposedPart {
  from: string;
  to: string;
  asset: string;
  amount: bigint;
  memo: string;
}

/** What the files of one proposal have in common. */
interface Draft {
  ask: Ask;
  /** The transaction that the outbox has for the name. */
  stored: Body | undefined;
  /** The file for an order, with a fee that displaces a pending transaction if it cancels. */
  fileFor(order: Order, pending: Body | undefined): Promise<ApprovalFile>;
}

export async function propose(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile> {
  const { genesisHash } = connection.nodes.chain;
  const { ask, stored, fileFor } = await draft(connection, order, options);

  const ticket = await readDecidingTicket(ask, genesisHash, order);
  const cancelsAlias = order.cancels && ticket.pending;
  if (!cancelsAlias && (ticket.order !== order || isSpent(ticket))) await refuse(ask, order, ticket);

  checkRecipient(order);
  if (!order.cancels && !stored && !ticket.pending) checkNewName(order.name);
  if (!order.cancels && utf8ToBytes(order.name).length > longestName) {
    throw new RangeError(`the name in \`once\` has more than ${formatSize(longestName)}, which no approval file holds: shorten it`);
  }

  return fileFor(visibleCancellation(genesisHash, ticket, stored) ?? ticket.order, ticket.pending);
}

/** A file for each ticket of a cancellation that is not used. That of a pending payment comes first. */
export async function proposeEveryTicket(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile[]> {
  const { ask, fileFor } = await draft(connection, order, options);

  const tickets = await readEveryTicket(ask, connection.nodes.chain.genesisHash, order);
  for (const ticket of tickets) {
    if (ticket.usedBy && !isCancelled(ticket)) await refuse(ask, order, ticket);
  }

  const open = [...tickets.filter(({ pending }) => pending), ...tickets.filter((ticket) => !isTaken(ticket))];
  return Promise.all(open.map((ticket) => fileFor(ticket.order, ticket.pending)));
}

async function draft(connection: Connection, order: Order, options: ProposeOptions): Promise<Draft> {
  const { genesisHash } = connection.nodes.chain;
  const { want } = order;

  const isExchange = paymentsOf(want).some(({ from }) => from !== want.from);
  const { validFor = isExchange ? exchangeValidity : usualValidity } = options;
  if (!Number.isSafeInteger(validFor) || validFor <= 0) {
    throw new RangeError("validFor must be a whole number of milliseconds above 0");
  }
  const stored = await storedWithTicket(connection, order, connection.outbox);

  const deadline = Date.now() + connection.timeout;
  const ask = connection.nodes.asker(deadline, connection.signal);
  const account = await awaitTickets(connection, await ask(accountQuestion(want.from)), deadline);
  for (const asset of order.assets) await ask(assetQuestion(asset));
  const needed = (await readAgreement(ask, want)).reduce((sum, { more }) => sum + more, 0);

  const fileFor = async (proposed: Order, pending: Body | undefined): Promise<ApprovalFile> => {
    const rate = feeRate(order, BigInt(account.minFee ?? 0), pending);
    const fee = rate * weightOf(want, Math.min(needed, mostApprovals));

    const now = Math.max(Date.parse(account.blockTime ?? "") || 0, Date.now());
    const validUntil = BigInt(now + validFor);
    const body = { ...proposed.want, fee, validUntil };
    const hasOnlyFee = order.cancels && account.balance === fee;
    return new ApprovalFile(genesisHash, hasOnlyFee ? await withoutPos(ask, body) : body, [], proposed.name);
  };
  return { ask, stored: stored?.body, fileFor };
}

export async function parts(connection: Connection, file: ApprovalFile): Promise<ProposedPart[]> {
  const tx = transactionOf(connection, file);
  const payments = paymentsOf(tx);
  // An empty list would pass a check of each part, and the file could replace the account's keys.
  if (payments.length === 0) throw new TypeError(`the file is of kind ${tx.kind}: read it with 'posnet tx show'`);

  const assets = await readAssets(asker(connection), tx);
  const text = new TextDecoder("utf-8", { ignoreBOM: true });
  return payments.map((p) => ({ ...p, asset: assets.get(p.asset)?.asset ?? "POS", memo: text.decode(p.memo) }));
}

export async function missing(connection: Connection, file: ApprovalFile): Promise<MissingApprovals[]> {
  return stillMissing(await readAgreement(asker(connection), transactionOf(connection, file)), file.approvals);
}

export async function approve(
  connection: Connection,
  signer: Signer,
  file: ApprovalFile,
  options: ApproveOptions,
): Promise<ApprovalFile> {
  const deadline = Date.now() + connection.timeout;
  const tx = transactionOf(connection, file);
  const key = addressOfSigner(signer);
  const account = asAddress("for", options.for ?? key);
  checkExpiry(tx, account, options.validUntil);
  const name = account === tx.from ? expectedName(file, options) : file.name;

  const ask = asker(connection);
  const agreement = await readAgreement(ask, tx);
  if (!counts(agreement, { account, key })) {
    const accounts = agreement.map((quorum) => quorum.account).join(", ");
    const fact = `the file needs no approval of the key ${key} for the account ${account}`;
    throw new PosnetError("not_asked", `${fact}: name in \`for\` the account that this key signs for, of ${accounts}`);
  }

  const order = orderOf(file, name);
  const ticket = await readDecidingTicket(ask, file.genesisHash, order);
  if (ticket.order === order ? isSpent(ticket) : !leavesOpen(ticket, order)) await refuse(ask, order, ticket);
  if (account === tx.from) await checkOwnFile(connection, order, name);

  const approvals = stillCounting(agreement, file);
  if (isNeeded(agreement, approvals, { account, key })) {
    approvals.push(await signApproval(signer, file.genesisHash, account, file.id, deadline));
  }
  return new ApprovalFile(file.genesisHash, tx, approvals.sort(compareApprovals), name);
}

export async function merge(connection: Connection, files: readonly ApprovalFile[]): Promise<ApprovalFile> {
  if (!Array.isArray(files) || files.length === 0) throw new TypeError("give the copies of the file as an array");
  const [first, ...others] = files as [ApprovalFile, ...ApprovalFile[]];

  const tx = transactionOf(connection, first);
  for (const other of others) {
    transactionOf(connection, other);
    if (other.id !== first.id) throw new TypeError(`the files have different transactions: ${first.id} and ${other.id}`);
  }

  const agreement = await readAgreement(asker(connection), tx);
  const approvals = stillCounting(agreement, first);
  for (const offered of others.flatMap((other) => other.approvals)) {
    if (isNeeded(agreement, approvals, offered)) approvals.push(offered);
  }

  const name = [first, ...others].find((file) => file.name)?.name;
  return new ApprovalFile(first.genesisHash, tx, approvals.sort(compareApprovals), name);
}

export async function send(connection: Connection, file: ApprovalFile, options: SendOptions): Promise<Paid> {
  const body = transactionOf(connection, file);
  const name = expectedName(file, options);
  const order = orderOf(file, name);
  const check = async (): Promise<void> => {
    // Another account that pays in a deal can send it too, and need not know the sender's name.
    if (paymentsOf(body).every(({ from }) => from === body.from)) await checkOwnFile(connection, order, name);
  };

  const sendable = { id: file.id, body, request: { transaction: bytesToHex(file.signed()) } };
  const { signal } = connection;
  const delay = new Delay();
  const call = new TicketCall(connection, order, { file: sendable, check }, delay);
  return abortable(connection, { signal, delay }, order, () => call.run());
}

function orderOf(file: ApprovalFile, name: string | undefined): Order {
  const want = file.tx;
  const cancels = cancelsTicket(want);
  if (!name) return { name: file.id, label: file.id, aliases: [], want, assets: [], cancels };

  const label = (cancels ? runOf(name) : undefined) ?? name;
  return { name, label, aliases: fileAliasesOf(name), want, assets: [], cancels };
}

/** Refuses a payment's file if its ticket does not show that the name is unpaid: the name is lost, or is stored without a ticket. */
async function checkOwnFile(connection: Connection, order: Order, name: string | undefined): Promise<void> {
  if (order.cancels || paymentsOf(order.want).length === 0) return;
  if (!name) {
    const fact = `the file of transaction ${order.label} has lost its name, so it may repeat a payment that was made in another way`;
    throw new PosnetError("no_name", `${fact}: give its name in the option \`once\``);
  }
  await storedWithTicket(connection, order, connection.outbox);
}

function stillCounting(agreement: Agreement, file: ApprovalFile): Approval[] {
  return file.approvals.filter((approval) => counts(agreement, approval));
}

/** A spare approval would raise the transaction's weight above its fee. */
function isNeeded(agreement: Agreement, approvals: Approval[], signer: Omit<Approval, "signature">): boolean {
  return counts(stillMissing(agreement, approvals), signer);
}

/** The name of a file, which must be the one in `once` if the options have that, or one of that payroll's. */
function expectedName(file: ApprovalFile, { once }: SendOptions): string | undefined {
  if (typeof once !== "string" || once === "") return file.name;
  if (file.name && isDealOf(once, file.name)) return file.name;

  const name = [once, ...aliasesOf(once)].find((name) => ticketFor(file.genesisHash, name) === file.tx.nonce);
  if (!name) throw new PosnetError("other_payment", `the file does not have the ticket of "${once}"`);
  return name;
}

/** Whether an order's own ticket is used, unless it is a cancellation that has done its work. */
function isSpent(ticket: NamedTicket): boolean {
  return ticket.usedBy !== undefined && !(ticket.order.cancels && isCancelled(ticket));
}

/** Throws the reason why a taken ticket leaves no room for the file of an order. */
async function refuse(ask: Ask, { label, want, cancels }: Order, ticket: NamedTicket): Promise<never> {
  if (!ticket.usedBy) throw new PosnetError("not_known", `a transaction is pending under the name "${label}": wait for its outcome`);

  const { id, height } = ticket.usedBy;
  const fact = `transaction ${id} in block ${height} has used its ticket`;
  const body = await findUsedBy(ask, ticket);
  if (!body) throw new PosnetError("not_known", `"${label}" is paid or cancelled, because ${fact}: ask a node with that block`);
  if (cancelsTicket(body)) throw new PosnetError("cancelled", `"${label}" was cancelled by transaction ${id}`);

  if (cancels || samePayments(want, body)) throw new PosnetError("already_paid", `"${label}" is paid already: ${fact}`);
  throw await conflict(ask, label, body, want, fact);
}

/** Only the sender can cancel a transaction, and any holder of the complete file can send it until it expires. */
export function checkExpiry(tx: Body, account: string, accepted: Date | undefined): void {
  const gives = paymentsOf(tx).some(({ from }) => from === account);
  if (account === tx.from || !gives) return;

  const acceptedTime = asTime("validUntil", accepted);
  const latest = Math.max(Date.now() + longestOption, acceptedTime ? Date.parse(acceptedTime) : 0);
  const isTime = tx.validUntil >= firstTime; // the time at which a height is reached is unknown
  if (isTime && tx.validUntil <= latest) return;

  const fact = "the file may be valid for more than two hours, and only its sender can cancel it";
  throw new PosnetError("long_expiry", `${fact}: ask for a shorter validity, or accept it with validUntil`);
}

function transactionOf({ nodes }: Connection, file: ApprovalFile): Body {
  if (!(file instanceof ApprovalFile)) throw new TypeError("read the file with ApprovalFile.parse first");
  if (file.genesisHash !== nodes.chain.genesisHash) {
    const message = `the file is for the chain ${file.genesisHash}, and the nodes belong to ${nodes.chain.genesisHash}`;
    throw new PosnetError("other_chain", message);
  }
  return file.tx;
}

/** Asks questions that share one deadline. */
function asker({ nodes, timeout, signal }: Connection): Ask {
  return nodes.asker(Date.now() + timeout, signal);
}
