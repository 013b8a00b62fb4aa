// Which names mean the same payment, although their tickets differ. clients/vectors.json has examples.

/** The first deal of a payroll has the payroll's name with this ending. */
const firstDeal = "#1";

/** A name as a person reads it: without control characters, byte order marks and outer white space. */
export function visibleName(name: string): string {
  // trim() differs from Unicode's white space only in U+0085 and U+FEFF, which are removed first.
  return name.replace(/[\p{Cc}\ufeff]/gu, "").trim();
}

/** Throws if a name must not be given to a new payment. Look it up first: a payment that already has such a name keeps it. */
export function checkNewName(name: string): void {
  const quoted = JSON.stringify(name);
  if (visibleName(name) !== name) {
    throw new TypeError(`the name ${quoted} in \`once\` has outer white space, a control character or a byte order mark: remove that`);
  }
  // UTF-8 cannot encode it, so different names would have one ticket.
  if (/\p{Cs}/u.test(name)) throw new TypeError(`the name ${quoted} in \`once\` has half of a surrogate pair: remove that`);

  const run = runOf(name);
  if (run) {
    const fact = `the name ${quoted} in \`once\` is reserved for the first deal of the run ${JSON.stringify(run)}`;
    const waiting = "If a request or an approval file has it already, approve or cancel that";
    throw new TypeError(`${fact}. ${waiting}. For a new payment, end it otherwise, such as in -1`);
  }
}

/** The other names whose tickets can have paid a name, in the order in which they decide. */
export function aliasesOf(name: string): string[] {
  const visible = visibleName(name);
  return visible === name || visible === "" ? [name + firstDeal] : [name + firstDeal, visible, visible + firstDeal];
}

/** `aliasesOf` for a transaction that is signed already. If it can be the first deal of a run, the run's names count too. */
export function fileAliasesOf(name: string): string[] {
  const run = runOf(name);
  const aliases = new Set([...aliasesOf(name), ...(run ? [run, ...aliasesOf(run)] : [])]);
  aliases.delete(name);
  return [...aliases];
}

/** The run whose first deal can have a name. "Order #1" is an ordinary name. */
export function runOf(name: string): string | undefined {
  if (!name.endsWith(firstDeal) || name === firstDeal) return undefined;

  const run = name.slice(0, -firstDeal.length);
  const isOrdinary = visibleName(name) === name && visibleName(run) !== run;
  return isOrdinary ? undefined : run;
}

/** Whether a name is that of one of a payroll's deals. */
export function isDealOf(payroll: string, name: string): boolean {
  return name.startsWith(payroll) && /^#[1-9][0-9]*$/.test(name.slice(payroll.length));
}
