/**
 * Decides what the proxy does with a request. Every user of the machine and every site in the
 * browser can reach a loopback port. Sessions are not cookies, because a browser would send a
 * cookie to all other ports of the machine as well.
 */
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { sessionPath } from '../protocol.ts';
import type { Sessions } from './sessions.ts';

export type Verdict =
  | { readonly kind: 'forward' }
  | { readonly kind: 'redirect' }
  | { readonly kind: 'sign-in'; readonly token: string }
  | { readonly kind: 'refuse'; readonly status: number; readonly message: string };

/** Another name may be that of a site that resolves to loopback. Any port: `ssh -L` may change it. */
const loopbackHost = /^(127\.0\.0\.\d{1,3}|localhost|\[::1\])(:\d{1,5})?$/;
const assetPath = /^\/dashboard\/([\w-]+\.\w+)?$/;

/** The session or token that the page has sent; empty if there is none. */
export function secretOf(headers: IncomingHttpHeaders): string {
  if (headers.upgrade === undefined) return headers.authorization?.replace(/^Bearer /, '') ?? '';
  return headers['sec-websocket-protocol']?.split(',')[1]?.trim() ?? '';
}

export function admit(
  { method, url = '', headers }: Pick<IncomingMessage, 'method' | 'url' | 'headers'>,
  sessions: Pick<Sessions, 'has'>,
): Verdict {
  const { host = '', origin, upgrade } = headers;
  const refuse = (status: number, message: string): Verdict => ({
    kind: 'refuse',
    status,
    message,
  });
  if (!loopbackHost.test(host)) return refuse(403, 'open the dashboard at 127.0.0.1 or localhost');
  if (origin !== undefined && origin !== `http://${host}`)
    return refuse(403, 'other sites may not use the dashboard');
  const secret = secretOf(headers);
  if (upgrade === undefined) {
    if (method === 'GET' && (url === '/' || url === '/dashboard')) return { kind: 'redirect' };
    if (method === 'GET' && assetPath.test(url)) return { kind: 'forward' };
    if (method === 'POST' && url === sessionPath) return { kind: 'sign-in', token: secret };
  }
  if (sessions.has(secret)) return { kind: 'forward' };
  return refuse(
    401,
    'This browser is not signed in. Each link works once: open the last one that "shoal dashboard" printed.',
  );
}
