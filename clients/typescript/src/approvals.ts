// Proposes, shows, approves, merges and sends approval files. Durations are in milliseconds.
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

import { type Agreement, type Ask, counts, readAgreement, readAssets, stillMissing } from "./agreement.js";
import type { Approval, MissingApprovals } from "./api.js";
import { ApprovalFile, compareApprovals, longestName, mostApprovals } from "./approval-file.js";
import { addressOfSigner, asAddress, asTime, warn } from "./arguments.js";
import { assetQuestion } from "./asset.js";
import { withoutPos } from "./cancellation.js";
import { noNames, PosnetError } from "./errors.js";
import { feeRate } from "./fees.js";
import { awaitTickets } from "./first-block.js";
import { checkInvoices } from "./invoices.js";
import { fieldOf } from "./name-field.js";
import { isTaken, type NameState, readName } from "./name-state.js";
import { cancellationSteps, judgeOrder, type Step, used } from "./name-verdict.js";
import { dealOf, faultOfName, firstDealOf } from "./names.js";
import { type CallOptions, callOptions, type OutboxOption } from "./options.js";
import { faultOfRecipient, type Order, signedOrder } from "./order.js";
import type { Paid } from "./outcome.js";
import { paymentsOf, weightOf } from "./parts.js";
import { abortable, storedWithTicket } from "./pay.js";
import type { Connection } from "./payment.js";
import { signApproval, type Signer } from "./signed.js";
import { formatSize } from "./size.js";
import { TicketCall } from "./ticket-call.js";
import { cancelsTicket, hasNames, hasTickets, ticketFor } from "./ticket.js";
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
  /** Whether it is paid even if its invoice is paid already. Tell the approver. */
  again: boolean;
}

export async function propose(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile> {
  const [file] = await proposeSteps(connection, order, options, async (state, deadline) => {
    await refuseUnlessOpen(connection, order, state, deadline);
    return [{ name: order.name, want: order.want, pending: state.own.pending }];
  });
  return file!;
}

export function proposeCancellations(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile[]> {
  return proposeSteps(connection, order, options, async (state) => cancellationSteps(order, state));
}

export async function proposeCancellation(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile> {
  const [first, second] = await proposeCancellations(connection, order, options);
  if (!first) throw new PosnetError("cancelled", `"${order.name}" is cancelled already`);

  if (second) {
    const fact = `the file cancels only one ticket of ${JSON.stringify(order.name)}, so a run of that name can still be paid`;
    warn(`${fact}. To prevent that, use \`proposeCancellations\``);
  }
  return first;
}

/** Reads the name, and returns a file for each step of `plan`. */
async function proposeSteps(
  connection: Connection,
  order: Order,
  options: ProposeOptions,
  plan: (state: NameState, deadline: number) => Promise<Step[]>,
): Promise<ApprovalFile[]> {
  const { nodes, timeout, signal } = connection;
  const isExchange = paymentsOf(order.want).some(({ from }) => from !== order.want.from);
  const { validFor = isExchange ? exchangeValidity : usualValidity } = options;
  if (!Number.isSafeInteger(validFor) || validFor <= 0) {
    throw new RangeError("validFor must be a whole number of milliseconds above 0");
  }

  const deadline = Date.now() + timeout;
  const ask = nodes.asker(deadline, signal);
  let state = await readName(connection, order, deadline);
  const stored = state.own.usedBy?.tag ? undefined : await storedWithTicket(connection, order.name);
  while (!hasTickets(state.account)) {
    await awaitTickets(connection, state.account, deadline);
    state = await readName(connection, order, deadline);
  }

  const steps = await plan(state, deadline);
  checkProposal(order, state, steps, stored !== undefined);
  for (const asset of order.assets) await ask(assetQuestion(asset));
  if (!order.cancels) await checkInvoices(connection, order, deadline);

  const { account } = state;
  const needed = (await readAgreement(ask, order.want)).reduce((sum, { more }) => sum + more, 0);
  const validUntil = BigInt(Math.max(Date.parse(account.blockTime ?? "") || 0, Date.now()) + validFor);

  return Promise.all(
    steps.map(async ({ name, want, pending }) => {
      const fee = feeRate(order, account, pending) * weightOf(want, Math.min(needed, mostApprovals));
      const body = { ...want, fee, validUntil };
      const hasOnlyFee = order.cancels && account.balance === fee;
      return new ApprovalFile(nodes.chain.genesisHash, hasOnlyFee ? await withoutPos(ask, body) : body, [], name);
    }),
  );
}

/** The refusals that come after the read, so that the proposal of an earlier payment still finds it. */
function checkProposal(order: Order, { account, own, other }: NameState, steps: Step[], isStored: boolean): void {
  const isNew = !isStored && !isTaken(own) && !isTaken(other);
  const fault = faultOfRecipient(order) ?? (isNew ? faultOfName(order.name) : undefined);
  if (fault) throw fault;
  if (!order.cancels && !hasNames(account)) throw noNames();

  if (steps.some(({ want }) => want.name) && utf8ToBytes(order.name).length > longestName) {
    throw new RangeError(`the name in \`once\` has more than ${formatSize(longestName)}, which no approval file holds: shorten it`);
  }
}

/** Throws if the name's records leave no room for a file. A cancellation that has done its work does no harm. */
async function refuseUnlessOpen({ nodes, signal }: Connection, order: Order, state: NameState, deadline: number): Promise<void> {
  const { pending } = state.own;
  const record = await judgeOrder(nodes.asker(deadline, signal), order, state, pending ? [pending] : []);
  if (record && !order.cancels) throw new PosnetError("already_paid", `"${order.name}" is paid already: ${used(record)}`);
}

export async function parts(connection: Connection, file: ApprovalFile): Promise<ProposedPart[]> {
  const tx = transactionOf(connection, file);
  const payments = paymentsOf(tx);
  // An empty list would pass a check of each part, and the file could replace the account's keys.
  if (payments.length === 0) throw new TypeError(`the file is of kind ${tx.kind}: read it with 'posnet tx show'`);

  const assets = await readAssets(asker(connection), tx);
  const text = new TextDecoder("utf-8", { ignoreBOM: true });
  const again = new Set(fieldOf(tx)?.again);
  return payments.map((p, i) => ({ ...p, asset: assets.get(p.asset)?.asset ?? "POS", memo: text.decode(p.memo), again: again.has(i) }));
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
  await refuseUnlessOpen(connection, order, await readName(connection, order, deadline, [tx]), deadline);
  if (account === tx.from) await checkOwnFile(connection, order, name);
  await checkInvoices(connection, order, deadline);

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

  const held = { id: file.id, body, request: { transaction: bytesToHex(file.signed()) } };
  const source = { held, hasBegun: true, check };
  return abortable(connection, order, (deadline, delay) => new TicketCall(connection, order, source, deadline, delay).run());
}

function orderOf({ genesisHash, id, tx: want }: ApprovalFile, name: string | undefined): Order {
  if (name) return signedOrder(genesisHash, want, name);
  return { name: id, want, own: { nonce: want.nonce }, assets: [], cancels: cancelsTicket(want) };
}

/** Refuses a payment's file if its ticket does not show that the name is unpaid: the name is lost, or is stored without a ticket. */
async function checkOwnFile(connection: Connection, order: Order, name: string | undefined): Promise<void> {
  if (order.cancels || paymentsOf(order.want).length === 0) return;
  if (!name) {
    const fact = `the file of transaction ${order.name} has lost its name, so it may repeat a payment that was made in another way`;
    throw new PosnetError("no_name", `${fact}: give its name in the option \`once\``);
  }
  await storedWithTicket(connection, name);
}

function stillCounting(agreement: Agreement, file: ApprovalFile): Approval[] {
  return file.approvals.filter((approval) => counts(agreement, approval));
}

/** A spare approval would raise the transaction's weight above its fee. */
function isNeeded(agreement: Agreement, approvals: Approval[], signer: Omit<Approval, "signature">): boolean {
  return counts(stillMissing(agreement, approvals), signer);
}

/** The name of a file, which must be the one in `once` if the options have that, or one of that run's. */
function expectedName(file: ApprovalFile, { once }: SendOptions): string | undefined {
  if (typeof once !== "string" || once === "") return file.name;

  // With the field, NAME#1 can also be the name of a single payment, which has nothing to do with NAME.
  const field = fieldOf(file.tx);
  const mayBeDeal = !field?.also;
  if (mayBeDeal && file.name && dealOf(file.name)?.run === once) return file.name;

  const candidates = mayBeDeal ? [once, firstDealOf(once)] : [once];
  const name = candidates.find((each) => ticketFor(file.genesisHash, each) === file.tx.nonce);
  if (!name) throw new PosnetError("other_payment", `the file does not have the ticket of "${once}"`);
  return name;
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
