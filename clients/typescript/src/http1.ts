// Keeps Node's fetch off HTTP/2. It has no option for that, but its dispatcher has, which belongs to the library undici.

type Dispatch = (options: object, handler: object) => boolean;

interface Dispatcher {
  compose?(interceptor: (dispatch: Dispatch) => Dispatch): Dispatcher;
  isMockActive?: boolean;
}

/** Where undici keeps the dispatcher of the process, which has its proxy and its authorities. */
const globalDispatcher = Symbol.for("undici.globalDispatcher.2");

/** The global `fetch`, with HTTP/1.1 on Node.js. Other runtimes have no dispatcher, and watch their own connections. */
export function overHTTP1(url: string, init: RequestInit): Promise<Response> {
  const usual = (globalThis as { [globalDispatcher]?: Dispatcher })[globalDispatcher];
  if (!usual?.compose || usual.isMockActive) return fetch(url, init); // a mock has no connection

  const dispatcher = usual.compose((dispatch) => (options, handler) => dispatch({ ...options, allowH2: false }, handler));
  return fetch(url, { ...init, dispatcher } as RequestInit);
}
