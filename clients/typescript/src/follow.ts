// Follows the chain by long polling. The cursor lets any node continue where another one stopped.
import { type Event, readEventPage } from "./answers.js";
import { warnOfEmptyOptions } from "./arguments.js";
import type { Endpoint } from "./endpoint.js";
import type { Nodes } from "./nodes.js";
import { checkOptions } from "./options.js";

/** How long a node holds a request, in milliseconds. A node that is cut off delays events by this much. */
export const hold = 5_000;

export interface FollowOptions {
  /** Addresses whose transactions you want, at most 100, or "*" for all. Without it: blocks. */
  accounts?: string[] | "*" | undefined;
  /** Blocks too. */
  blocks?: boolean | undefined;
  /** The id of the last event that you have handled. Without it: what is new. */
  cursor?: string | undefined;
  signal?: AbortSignal | undefined;
}

export async function* follow(nodes: Nodes, options: FollowOptions): AsyncGenerator<Event, never, void> {
  checkOptions("options", options, ["accounts", "blocks", "cursor", "signal"]);
  warnOfEmptyOptions(options);

  let cursor = options.cursor;
  let first: Endpoint | undefined;
  let wait = 0; // the first answer comes at once, so that the caller has a position

  for (;;) {
    const { answer: page, node, synced } = await nodes.ask({
      path: "/events",
      query: { accounts: options.accounts?.toString(), blocks: options.blocks?.toString(), cursor },
      read: readEventPage,
      resumes: Boolean(cursor),
      deadline: Infinity,
      signal: options.signal,
      first,
      wait,
    });

    // All heights come first: while the caller handles an event, another call may learn that they are lost.
    for (const event of page.events) nodes.chain.saw(event.data.height);
    yield* page.events;
    if (page.events.length === 0) yield { id: page.next, event: "position" };

    // A silent node may be cut off without saying so.
    const silent = wait > 0 && page.events.length === 0;
    first = silent || !synced ? nodes.after(node) : node;
    cursor = page.next;
    wait = hold;
  }
}
