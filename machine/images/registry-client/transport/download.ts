/** Downloads a file with the proxies and certificates that the node has for registries. */
import { unescape as decode } from 'node:querystring';
import { ShoalError } from '#lib/errors';
import { basicHeader } from '../authorization.ts';
import { HttpFailure } from './failure.ts';
import type { Fetch } from './http.ts';

/** `text` is an HTTP URL. Errors: unavailable, without the URL's password and query. */
export async function* download(
  text: string,
  fetch: Fetch,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const { origin, host, pathname, search, username, password } = new URL(text);
  const login = { username: decode(username), password: decode(password) };
  const headers = username === '' ? {} : { authorization: basicHeader(login) };
  try {
    const url = origin + pathname + search;
    const response = await fetch({ url, headers, insecure: false, registry: host }, signal);
    if (response.status !== 200) {
      response.cancel();
      throw new HttpFailure(`${host} answered HTTP ${response.status}`);
    }
    yield* response.body;
  } catch (cause) {
    if (!(cause instanceof HttpFailure)) throw cause;
    const message = `cannot download ${origin}${pathname}: ${cause.message}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}
