// Proposes, shows, approves and sends approval files. Durations are in milliseconds.
import { bytesToHex } from "@noble/hashes/utils.js";

import { type Ask, counts, readAgreement, readAssets, stillMissing } from "./agreement.js";
import { accountQuestion } from "./answers.js";
import type { MissingApprovals } from "./api.js";
import { ApprovalFile, compareApprovals, mostApprovals } from "./approval-file.js";
import { assetQuestion } from "./asset.js";
import { noTickets, PosnetError } from "./errors.js";
import { feeRate, normalised, type Order } from "./order.js";
import type { Paid } from "./outcome.js";
import { paymentsOf, weightOf } from "./parts.js";
import type { Connection } from "./payment.js";
import { signApproval, type Signer } from "./signed.js";
import { hasTickets, TicketCall } from "./ticket-call.js";
import { ticketQuestion } from "./ticket.js";
import { type Body, firstTime } from "./transaction.js";

const hour = 3_600_000;
const usualValidity = 7 * 24 * hour;
const exchangeValidity = hour;
/** How long an account lets another one decide whether it gives, unless it accepts more. */
const longestOption = 2 * hour;

export interface ProposeOptions {
  /** For how long the file is valid, in milliseconds. The default is 7 days, or an hour if another account gives. */
  validFor?: number | undefined;
}

export interface ApproveOptions {
  /** The account for which the key approves. The default is the signer's address. */
  for?: string | undefined;
  /** Accepts an expiry up to this time when giving in another account's deal. Two hours are always accepted. */
  validUntil?: Date | undefined;
}

/** One payment of an approval file, in base units and with its effective memo, which is untrusted. */
export interface ProposedPart {
  from: string;
  to: string;
  asset: string;
  amount: bigint;
  memo: string;
}

export async function propose(connection: Connection, order: Order, options: ProposeOptions): Promise<ApprovalFile> {
  const { want } = order;
  const isExchange = paymentsOf(want).some(({ from }) => from !== want.from);
  const { validFor = isExchange ? exchangeValidity : usualValidity } = options;
  if (!Number.isSafeInteger(validFor) || validFor <= 0) {
    throw new RangeError("validFor must be a whole number of milliseconds above 0");
  }

  const ask = asker(connection);
  const account = await ask(accountQuestion(want.from));
  if (!hasTickets(account)) throw noTickets();
  for (const asset of order.assets) await ask(assetQuestion(asset));

  const needed = (await readAgreement(ask, want)).reduce((sum, { more }) => sum + more, 0);
  const ticket = order.cancels ? await ask(ticketQuestion(want)) : undefined;
  const rate = feeRate(order, BigInt(account.minFee ?? connection.genesisFee), ticket?.pending);
  const fee = rate * weightOf(want, Math.min(needed, mostApprovals));

  const validUntil = BigInt(Math.max(Date.parse(account.blockTime ?? "") || 0, Date.now()) + validFor);
  return new ApprovalFile(connection.nodes.chain.genesisHash, { ...want, fee, validUntil }, []);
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
  const key = normalised(signer.address);
  const account = normalised(options.for ?? key);
  checkExpiry(tx, account, options.validUntil);

  const agreement = await readAgreement(asker(connection), tx);
  if (!counts(agreement, { account, key })) {
    throw new PosnetError("not_asked", `${account} need not agree, or ${key} is not one of its keys`);
  }

  // A spare approval would raise the transaction's weight above its fee.
  const approvals = file.approvals.filter((approval) => counts(agreement, approval));
  const isNeeded = counts(stillMissing(agreement, approvals), { account, key });
  if (isNeeded) approvals.push(await signApproval(signer, file.genesisHash, account, file.id, deadline));
  return new ApprovalFile(file.genesisHash, tx, approvals.sort(compareApprovals));
}

export async function send(connection: Connection, file: ApprovalFile): Promise<Paid> {
  const body = transactionOf(connection, file);
  const sendable = { id: file.id, body, request: { transaction: bytesToHex(file.signed()) } };
  return new TicketCall(connection, { name: file.id, want: body, assets: [] }, { file: sendable }).run();
}

/** Only the sender can cancel a transaction, and any holder of the complete file can send it until it expires. */
export function checkExpiry(tx: Body, account: string, accepted: Date | undefined): void {
  const gives = paymentsOf(tx).some(({ from }) => from === account);
  if (account === tx.from || !gives) return;

  const latest = Math.max(Date.now() + longestOption, accepted?.getTime() ?? 0);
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
function asker({ nodes, timeout }: Connection): Ask {
  const deadline = Date.now() + timeout;
  return async (question) => (await nodes.ask({ ...question, deadline })).answer;
}
