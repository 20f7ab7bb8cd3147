/** The page for a browser without a session, and the dialog that ends one. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import { capitalized } from '../../model/text.ts';
import { loginPath, type ProviderJson } from '../../protocol.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { type Account, beginLogin, signOut, storedAccount } from '../data/login.ts';
import { Action, type Closable, Dialog } from '../parts/dialog.tsx';
import { Empty, Notice, Pending } from '../parts/layout.tsx';

/** Says no more than is needed to tell the providers apart. */
function providerName({ Issuer, ClientID }: ProviderJson, all: readonly ProviderJson[]): string {
  const { host, pathname } = new URL(Issuer);
  const isAlone = all.filter((one) => new URL(one.Issuer).host === host).length === 1;
  return isAlone ? host : `${host}${pathname} (${ClientID})`;
}

interface SignInProps {
  /** Why the manager refuses this browser. */
  readonly refusal: string | undefined;
  readonly loginError: string | undefined;
}

/** Shows only the refusal at an address without "Sign in". */
export function SignIn({ refusal, loginError }: SignInProps): VNode {
  const { value: providers, error } = useLoad(get<readonly ProviderJson[]>, loginPath);
  const [state, setState] = useState<{ busy?: string; error?: string | undefined }>({
    error: loginError,
  });
  if (providers === undefined) return <Pending error={error && refusal} />;
  const begin = (id: string): void => {
    setState({ busy: id });
    beginLogin(id).then(
      () => setState({}),
      (cause: unknown) => setState({ error: messageOf(cause) }),
    );
  };
  return (
    <>
      <Notice>{capitalized(state.error ?? (storedAccount() && refusal) ?? '')}</Notice>
      {providers.map((one) => (
        <button
          key={one.ID}
          type="button"
          class="primary"
          aria-busy={state.busy === one.ID}
          onClick={() => begin(one.ID)}
        >
          Sign in with {providerName(one, providers)}
        </button>
      ))}
      {providers.length === 0 && (
        <Empty command="shoal user trust --help">
          Nobody can sign in until an admin adds a rule.
        </Empty>
      )}
    </>
  );
}

function AccountDialog({ provider, otherRules, onClose }: Account & Closable): VNode {
  const { user } = useLive();
  const leave = (): void => location.reload();
  const change = (rule: string): Promise<void> =>
    signOut().then(() => beginLogin(provider, rule).catch(leave));
  return (
    <Dialog title="Your account" onClose={onClose}>
      <div class="column">
        <p>
          You are signed in as <b>{user.Name}</b>, with the role {user.Role}.
        </p>
        {otherRules.map((rule) => (
          <button key={rule} type="button" onClick={() => change(rule)}>
            Switch to {rule}
          </button>
        ))}
        <footer>
          <button type="button" onClick={onClose}>
            Close
          </button>
          <button type="button" class="primary" onClick={() => signOut().then(leave)}>
            Sign out
          </button>
        </footer>
      </div>
    </Dialog>
  );
}

/** Draws nothing unless the session comes from a provider. */
export function AccountButton(): VNode | null {
  const account = storedAccount();
  if (account === null) return null;
  const label = account.otherRules.length > 0 ? 'Account' : 'Sign out';
  return (
    <Action label={label} dialog={(close) => <AccountDialog {...account} onClose={close} />} />
  );
}
