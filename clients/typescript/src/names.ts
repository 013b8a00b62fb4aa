// The text of names: which ones a new payment may have, and those of a run's deals. clients/vectors.json has examples.

/** A name as a person reads it: without control characters, byte order marks and outer white space. */
export function visibleName(name: string): string {
  // trim() differs from Unicode's white space only in U+0085 and U+FEFF, which are removed first.
  return name.replace(/[\p{Cc}\ufeff]/gu, "").trim();
}

/** Why a name must not be given to a new payment. Read the name first: a payment that already has it keeps it. */
export function faultOfName(name: string): TypeError | undefined {
  const fault = (has: string) => new TypeError(`the name ${JSON.stringify(name)} has ${has}: remove that`);
  if (visibleName(name) !== name) return fault("outer white space, a control character or a byte order mark");

  // UTF-8 cannot encode it, so different names would have one tag.
  return /\p{Cs}/u.test(name) ? fault("half of a surrogate pair") : undefined;
}

export function firstDealOf(run: string): string {
  return `${run}#1`;
}

/** The run and the number, from 1, of a deal with this name. */
export function dealOf(name: string): { run: string; number: bigint } | undefined {
  const [, run, number] = /^(.+)#([1-9][0-9]*)$/s.exec(name) ?? [];
  return run && number ? { run, number: BigInt(number) } : undefined;
}

/** The run whose first deal a nameless transaction with this name is. Releases gave names such as "Order #1" to single payments. */
export function runOf(name: string): string | undefined {
  const deal = dealOf(name);
  if (deal?.number !== 1n) return undefined;

  const isSingle = visibleName(name) === name && visibleName(deal.run) !== deal.run;
  return isSingle ? undefined : deal.run;
}
