// A chain has no tickets before block 1, even if that block has a later protocol version.
import { type Account, accountQuestion } from "./answers.js";
import { noNames, PosnetError } from "./errors.js";
import { pauseAfter } from "./nodes.js";
import type { Connection } from "./payment.js";
import { hasTickets } from "./ticket.js";

/** Returns the account as soon as its chain has tickets. It waits only for block 1, and otherwise throws the remedy. */
export async function awaitTickets({ nodes, makesEmptyBlocks, signal }: Connection, account: Account, deadline: number): Promise<Account> {
  for (let round = 0; !hasTickets(account); round++) {
    if (account.height > 0 || (account.protocol ?? 1) < 2) throw noNames();

    const fact = "a name needs the chain's first block";
    if (!makesEmptyBlocks) {
      const remedy = "send one transfer without --once, with 'posnet tx transfer'";
      throw new PosnetError("unknown_kind", `${fact}, and this chain makes no empty blocks: ${remedy}`);
    }
    if (!(await pauseAfter(round, deadline, [], signal))) {
      throw new PosnetError("unavailable", `${fact}, which is not final yet: repeat the call when the validators are running`);
    }
    account = await nodes.asker(deadline, signal)(accountQuestion(account.address));
  }
  return account;
}
