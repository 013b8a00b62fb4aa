// Which names mean the same payment, although their tickets differ. clients/vectors.json has examples.

/** The first deal of a payroll has the payroll's name with this ending. */
const firstDeal = "#1";

/** A name as a person reads it: without control characters, byte order marks and outer white space. */
export function visibleName(name: string): string {
  // trim() differs from Unicode's white space only in U+0085 and U+FEFF, which are removed first.
  return name.replace(/[\p{Cc}\ufeff]/gu, "").trim();
}

/** The other names of the same payment, in the order in which their tickets decide. */
export function aliasesOf(name: string): string[] {
  const written = [name, payrollOf(name)];
  const visible = [...written, payrollOf(visibleName(name))].map(visibleName);
  const spellings = [...written, ...visible].filter((spelling) => spelling !== "");

  const aliases = new Set(spellings.flatMap((spelling) => [spelling, spelling + firstDeal]));
  aliases.delete(name);
  return [...aliases];
}

/** The payroll whose first deal has a name, or else that name. */
function payrollOf(name: string): string {
  return name.endsWith(firstDeal) ? name.slice(0, -firstDeal.length) : name;
}

/** Whether a name is that of one of a payroll's deals. */
export function isDealOf(payroll: string, name: string): boolean {
  return name.startsWith(payroll) && /^#[1-9][0-9]*$/.test(name.slice(payroll.length));
}
