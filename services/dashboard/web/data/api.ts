/**
 * Calls the API at the page's origin. A session identifies the browser, except on the port of the
 * daemon's API, where its client certificate does.
 */

import { refusedHeader } from '#model/reasons/refusals';
import { sessionPath, socketProtocol, tokenFragment } from '../../protocol.ts';

/** Local storage belongs to one port, unlike cookies, and serves all tabs. */
export const sessionKey = 'shoal.session';

class RequestError extends Error {
  /** Zero without an answer. */
  readonly status: number;
  /** For `isRefusedAs`. */
  readonly refusal: string | null;

  constructor(status: number, message: string, refusal: string | null = null) {
    super(message);
    this.status = status;
    this.refusal = refusal;
  }
}

export function hasStatus(error: unknown, ...statuses: readonly number[]): boolean {
  return error instanceof RequestError && statuses.includes(error.status);
}

export async function open(path: string, init: RequestInit): Promise<Response> {
  const session = localStorage.getItem(sessionKey);
  const headers = {
    ...(session === null ? {} : { authorization: `Bearer ${session}` }),
    ...init.headers,
  };
  const response = await fetch(path, { ...init, headers, cache: 'no-store' }).catch(() => {
    const hint = location.protocol === 'https:' ? '' : ' Is "shoal dashboard" still running?';
    throw new RequestError(0, `${location.host} does not answer.${hint}`);
  });
  if (response.ok) return response;
  const { message } = await response.json().catch(() => ({}));
  const { status, statusText } = response;
  const refusal = new URLSearchParams(response.headers.get(refusedHeader) ?? '').get('reason');
  throw new RequestError(status, message ?? `${status} ${statusText}`, refusal);
}

export async function get<T>(path: string, signal: AbortSignal | null = null): Promise<T> {
  return (await open(path, { signal })).json();
}

export async function post<T>(path: string, value: unknown = {}): Promise<T> {
  const headers = { 'content-type': 'application/json' };
  const response = await open(path, { method: 'POST', headers, body: JSON.stringify(value) });
  return JSON.parse((await response.text()) || '{}');
}

/** Resolves at the end of the body. */
export async function readChunks(
  { body }: Response,
  onChunk: (chunk: Uint8Array) => void,
): Promise<void> {
  const reader = body?.getReader();
  for (;;) {
    const next = await reader?.read().catch(() => {
      throw new RequestError(0, 'The connection to the manager broke.');
    });
    if (next?.done !== false) return;
    onChunk(next.value);
  }
}

/** Reads a stream of JSON lines. Lines that arrive together are passed on together. */
export function readJsonLines<T>(
  response: Response,
  onValues: (values: readonly T[]) => void,
): Promise<void> {
  const decoder = new TextDecoder();
  let rest = '';
  return readChunks(response, (chunk) => {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    onValues(lines.map((line) => JSON.parse(line)));
  });
}

export function openSocket(path: string): WebSocket {
  const session = localStorage.getItem(sessionKey);
  const socket = new WebSocket(
    location.origin.replace(/^http/, 'ws') + path,
    session === null ? [] : [socketProtocol, session],
  );
  socket.binaryType = 'arraybuffer';
  return socket;
}

/** Exchanges the token in the page's address, if it has one, for a session. */
export async function signIn(): Promise<void> {
  if (!location.hash.startsWith(tokenFragment)) return;
  const headers = { authorization: `Bearer ${location.hash.slice(tokenFragment.length)}` };
  history.replaceState(null, '', '#/');
  try {
    const { Session } = await (await open(sessionPath, { method: 'POST', headers })).json();
    localStorage.setItem(sessionKey, Session);
  } catch (error) {
    // The browser may have a session from the first use of the link. The next request will tell.
    if (!(error instanceof RequestError)) throw error;
  }
}
