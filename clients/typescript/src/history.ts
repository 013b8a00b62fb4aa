// Lists an account's final transactions, page by page, from the nodes that have them.
import { parseAddress } from "./address.js";
import { type HistoryPage, type HistoryTx, readHistoryPage } from "./answers.js";
import { asFlag, asTime, asTimeout, warnOfEmptyOptions } from "./arguments.js";
import { hasCode, PosnetError } from "./errors.js";
import type { Nodes } from "./nodes.js";
import { type CallOptions, callOptions, checkOptions } from "./options.js";

export interface HistoryOptions extends CallOptions {
  /** `in`: payments to the account; `out`: what it sent. Both if left out. */
  direction?: "in" | "out" | undefined;
  /** `desc`, newest first, if left out. */
  order?: "asc" | "desc" | undefined;
  since?: Date | undefined;
  until?: Date | undefined;
  /** Where to resume: what an earlier history returned, or the id of an event. */
  cursor?: string | undefined;
  /** Fail with `pruned` if every node has deleted old blocks, instead of listing the longest history that remains. */
  complete?: boolean | undefined;
}

export async function* history(
  nodes: Nodes,
  usualTimeout: number,
  address: string,
  options: HistoryOptions,
): AsyncGenerator<HistoryTx, string, void> {
  parseAddress(address);
  checkOptions("options", options, ["direction", "order", "since", "until", "cursor", "complete", ...callOptions]);
  warnOfEmptyOptions(options);

  const timeout = asTimeout(options.timeout, usualTimeout);
  const complete = asFlag("complete", options.complete);
  let cursor = options.cursor;
  for (;;) {
    const page = await fetchPage(nodes, Date.now() + timeout, address, { ...options, cursor, complete });
    yield* page.transactions;
    if (!page.next) return page.resume;
    cursor = page.next;
  }
}

async function fetchPage(nodes: Nodes, deadline: number, address: string, options: HistoryOptions) {
  const { direction, order, cursor, since, until } = options;
  const truncated: HistoryPage[] = [];

  // A node that has pruned answers without an error where a list reaches its oldest block. Another may have more.
  const refuse = (page: HistoryPage): PosnetError | undefined => {
    const reachesOldest = order === "asc" ? !cursor : !page.next;
    if (!reachesOldest || page.firstHeight <= 1) return undefined;

    truncated.push(page);
    return new PosnetError("pruned", `the history begins at block ${page.firstHeight}: ask a node that keeps more`);
  };

  try {
    const { answer } = await nodes.ask({
      path: `/accounts/${address}/transactions`,
      query: { direction, order, cursor, since: asTime("since", since), until: asTime("until", until), limit: "100" },
      read: readHistoryPage,
      heightOf: (page) => page.height,
      refuse,
      deadline,
      signal: options.signal,
    });
    return answer;
  } catch (error) {
    const [longest] = truncated.sort((a, b) => a.firstHeight - b.firstHeight);
    if (longest && !options.complete && hasCode(error, "pruned")) return longest;
    throw error;
  }
}
