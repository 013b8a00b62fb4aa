// The heights that recoveries have undone, and the mark by which each response names them.
import { expect, isCount } from "./answers.js";
import type * as api from "./api.js";
import type { Question } from "./chain.js";

/** A recovery that has undone the final blocks from `firstHeight` on. Blocks are empty up to `emptyUntil`. */
export type Loss = api.Loss;

export const lossesQuestion: Question<Loss[]> = {
  path: "/status",
  read(json) {
    const { height, losses = [] } = json as api.Status;
    expect(isCount(height), "height");
    expect(losses.every(({ firstHeight, emptyUntil }) => isCount(firstHeight) && isCount(emptyUntil)), "loss");
    return losses;
  },
};

/** The value of X-Losses, if it is well-formed: "0", or a count, a colon and a fingerprint. */
export function readLossMark(header: string | undefined): string | undefined {
  return /^(0|[1-9]\d{0,4}:[0-9a-f]{64})$/.test(header ?? "") ? header : undefined;
}

export function countOf(lossMark: string): number {
  return parseInt(lossMark, 10);
}
