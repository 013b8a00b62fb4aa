// Follows redirects as fetch does, but can name their target. Browsers hide redirects, and follow them by themselves.
import type { Incoming, Outgoing } from "./trust.js";

export const mostRedirects = 20;

/** Where a response to a request for `url` redirects, if it does. */
export function targetOf({ status, header }: Incoming, url: string): URL | undefined {
  const location = [301, 302, 303, 307, 308].includes(status) && header("Location");
  return location && URL.canParse(location, url) ? new URL(location, url) : undefined;
}

/** The request to send to the target, or undefined if the redirect would lose it. */
export function redirected(request: Outgoing, status: number, from: string, target: URL): Outgoing | undefined {
  const losesBody = status === 303 && request.body !== undefined;
  if (losesBody || !/^https?:$/.test(target.protocol)) return undefined;
  if (target.origin === new URL(from).origin) return request;

  const headers = { ...request.headers };
  delete headers.Authorization;
  return { ...request, headers };
}

/** A URL without its credentials, its query and the path of the API. */
export function nodeAddress({ protocol, host, pathname }: URL): string {
  return `${protocol}//${host}${pathname.split("/api/v1")[0]}`;
}
