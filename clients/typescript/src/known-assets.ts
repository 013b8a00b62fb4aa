import type { Ask } from "./agreement.js";
import { assetQuestion } from "./asset.js";
import type { Chain } from "./chain.js";
import { Recent } from "./recent.js";
import { isWorkerd } from "./runtime.js";
import { until } from "./time.js";

const mostAssets = 1024;
/** For how long a confirmation counts, in milliseconds. After a restore, a number can mean another asset. */
const maxAge = 10_000;

interface Lookup {
  /** In Unix milliseconds. */
  began: number;
  /** The chain's at that time. */
  lossMark: string;
  /** Undefined if a node has confirmed the asset, and nothing is left to wait for. */
  answer: Promise<unknown> | undefined;
}

/** The IDs of the assets that a node has confirmed a moment ago, or is being asked for. */
export class KnownAssets {
  readonly #lookups = new Recent<string, Lookup>(mostAssets);
  readonly #chain: Chain;

  constructor(chain: Chain) {
    this.#chain = chain;
  }

  /** Throws unless the chain has an asset with this ID. The failure of another call's lookup does not count. */
  async confirm(asset: string, ask: Ask, deadline: number): Promise<void> {
    const { lossMark } = this.#chain;
    const earlier = this.#lookups.get(asset);
    if (earlier?.lossMark === lossMark && isFresh(earlier)) {
      const isConfirmed = !earlier.answer || (await until(deadline, earlier.answer).then(() => true, () => false));
      if (isConfirmed) return;
    }

    const lookup: Lookup = { began: Date.now(), lossMark, answer: ask(assetQuestion(asset)) };
    if (!isWorkerd()) this.#lookups.set(asset, lookup);
    await lookup.answer;
    lookup.answer = undefined;
    if (isWorkerd()) this.#lookups.set(asset, lookup);
  }
}

function isFresh({ began }: Lookup): boolean {
  return Math.abs(Date.now() - began) < maxAge; // the clock may have been set back
}
