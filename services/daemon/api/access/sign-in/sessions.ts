/**
 * The sessions of browsers. A session is a signed token, so each manager can check it without the
 * leader. It is not a cookie: browsers send those to all ports of a host, and let sibling hosts set them.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { callerOf } from '#model/access/callers';
import { spentTokens } from '#model/access/trust';
import { authorityIn } from '#model/access/users';
import { DashboardSession } from '#proto/gen/swarm';
import { secretOf } from '#services/dashboard/proxy/admit';
import type { Identity } from '../identify.ts';

export interface SessionFacts {
  readonly view: ReadTx;
  /** The dashboard's origin. It is signed, so tokens from a former address are not valid. */
  readonly origin: string;
}

/** The key is that of the users' authority, so `user rotate-ca` ends all sessions. */
function signed({ view, origin }: SessionFacts, content: string): string | undefined {
  const key = authorityIn(view)?.keyPem;
  if (key === undefined) return undefined;
  const hmac = createHmac('sha256', key).update(`dashboard session ${origin} ${content}`);
  return `${content}.${hmac.digest('base64url')}`;
}

export function tokenOf(facts: SessionFacts, session: DashboardSession): string {
  const token = signed(facts, Buffer.from(DashboardSession.encode(session)).toString('base64url'));
  if (token !== undefined) return token;
  throw new ShoalError('unavailable', "this manager does not know the swarm's users yet");
}

/** Undefined unless a manager has signed the token. The session may have ended. */
export function sessionOf(facts: SessionFacts, token: string): DashboardSession | undefined {
  const [content = ''] = token.split('.', 1);
  const genuine = signed(facts, content);
  if (genuine === undefined) return undefined;
  const [expected, actual] = [Buffer.from(genuine), Buffer.from(token)];
  if (expected.length !== actual.length || !timingSafeEqual(expected, actual)) return undefined;
  return DashboardSession.decode(Buffer.from(content, 'base64url'));
}

export function identifyBrowser(
  facts: SessionFacts,
  headers: IncomingHttpHeaders,
  nowMs: number,
): Identity {
  const session = sessionOf(facts, secretOf(headers));
  if (session?.principal === undefined) return 'this browser is not signed in';
  if (nowMs > session.expiresAtMs) return 'the session has expired';
  if (spentTokens.get(facts.view, session.id) !== undefined) return 'you have signed out';
  return callerOf(facts.view, session.principal);
}
