/** Signs in at a provider, and out again. */
import { messageOf } from '#lib/errors';
import {
  type BegunLoginJson,
  loginPath,
  pagePath,
  type SessionJson,
  sessionPath,
} from '../../protocol.ts';
import { open, post, sessionKey } from './api.ts';

/** In session storage, so that only the tab that has begun a login can finish it. */
const pendingKey = 'shoal.login';
const accountKey = 'shoal.account';

export interface Account {
  readonly provider: string;
  readonly otherRules: readonly string[];
}

/** Null unless the browser's session comes from a provider. */
export function storedAccount(): Account | null {
  return JSON.parse(localStorage.getItem(accountKey) ?? 'null');
}

/** Leaves the page. Without a rule, the strongest one applies. */
export async function beginLogin(provider: string, rule = ''): Promise<void> {
  const begun = await post<BegunLoginJson>(`${loginPath}?${new URLSearchParams({ provider })}`);
  const pending = { Provider: provider, Rule: rule, Verifier: begun.Verifier, hash: location.hash };
  sessionStorage.setItem(pendingKey, JSON.stringify(pending));
  location.assign(begun.URL);
}

/** Exchanges the provider's answer in the page's address, if any. Returns why that has failed. */
export async function finishLogin(): Promise<string | undefined> {
  const { search } = location;
  if (!new URLSearchParams(search).has('state')) return undefined;
  const { hash = '', ...pending } = JSON.parse(sessionStorage.getItem(pendingKey) ?? '{}');
  sessionStorage.removeItem(pendingKey);
  history.replaceState(null, '', pagePath + hash);
  try {
    const granted = await post<SessionJson>(sessionPath, { ...pending, Answer: search });
    const account: Account = { provider: pending.Provider, otherRules: granted.OtherRules };
    localStorage.setItem(sessionKey, granted.Session);
    localStorage.setItem(accountKey, JSON.stringify(account));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** The browser forgets the session at once, even if the swarm cannot record its end. */
export async function signOut(): Promise<void> {
  const ending = open(sessionPath, { method: 'DELETE', keepalive: true });
  localStorage.removeItem(sessionKey);
  localStorage.removeItem(accountKey);
  await ending.catch((error: unknown) => {
    const risk =
      'This browser is signed out, but a copy of its session would work until it expires';
    alert(`${risk}: ${messageOf(error)}`);
  });
}
