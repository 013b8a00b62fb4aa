// The options that several calls have, and the check of every object of options.
import { asObject, isUnset, wrongType } from "./arguments.js";
import type { Outbox } from "./outbox.js";

/** What limits one call. */
export interface CallOptions {
  /** How long the call tries, in milliseconds. The default is that of the connection. */
  timeout?: number | undefined;
  /** Ends the call. One that pays, cancels or sends then throws `not_known`. */
  signal?: AbortSignal | undefined;
}

export interface OutboxOption {
  /** The outbox of the call, unless it has one as an argument. The default is that of the connection. */
  outbox?: Outbox | undefined;
}

export const callOptions = ["timeout", "signal"] as const;

/**
 * Throws a TypeError unless `options` is an object with only the `known` fields. JavaScript does not notice another
 * one, and neither does TypeScript after a spread. If `from` were ignored in a payment, the wrong account would pay.
 * `argument` names the object in the error, which shows no value, because that may be a secret.
 */
export function checkOptions<T extends object>(argument: string, options: T, known: readonly (keyof T)[]): void {
  const unknown = fieldsOf(asObject(argument, options)).find((field) => !known.includes(field as keyof T));
  if (unknown !== undefined) {
    throw new TypeError(`unknown option \`${unknown}\` in \`${argument}\`: the known ones are ${known.join(", ")}`);
  }

  const { signal, outbox } = options as CallOptions & OutboxOption;
  const isSignal = typeof signal?.throwIfAborted === "function";
  if (!isUnset(signal) && !isSignal) throw wrongType("signal", signal, "an AbortSignal");
  checkOutbox(outbox);
}

export function checkOutbox(outbox: Outbox | undefined): void {
  if (outbox && typeof outbox.get !== "function") throw wrongType("outbox", outbox, "one such as fileOutbox(directory)");
}

/** The fields of an object, with those that it inherits and the getters of its class, but without methods of a class. */
function fieldsOf(object: object): string[] {
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { enumerable, get }]) => enumerable || (get && name !== "__proto__"))
    .map(([name]) => name);

  const parent = Object.getPrototypeOf(object) as object | null;
  return parent && parent !== Object.prototype ? [...own, ...fieldsOf(parent)] : own;
}
