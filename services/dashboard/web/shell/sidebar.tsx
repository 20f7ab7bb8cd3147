/** The menu, the user and the state of the connection. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { countHealth } from '../../model/problems.ts';
import type { Health } from '../../model/tone.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Icon } from '../parts/icon.tsx';
import { Badge } from '../parts/status.tsx';
import { GoTo } from './go-to.tsx';
import { KeysDialog } from './keys.tsx';
import { sections } from './sections.ts';
import { AccountButton } from './sign-in.tsx';
import { toggleTheme } from './theme.ts';

export function Brand(): VNode {
  // The build gives the file a name with a hash.
  const logo = document.querySelector<HTMLLinkElement>('link[rel=icon]')?.href;
  return (
    <a class="brand" href="#/">
      <img src={logo} alt="" />
      Shoal
    </a>
  );
}

function User(): VNode {
  const { user } = useLive();
  // After a login, the name is RULE/PERSON.
  const person = user.Name.slice(user.Name.indexOf('/') + 1);
  return (
    <div class="user">
      <div class="wide">
        <b title={user.Name}>{person}</b>
        <p class="detail">
          {user.Role}
          {user.Stacks.length > 0 && ` of ${user.Stacks.join(', ')}`}
        </p>
      </div>
      <AccountButton />
    </div>
  );
}

export function Sidebar({
  current,
  connection,
}: {
  readonly current: string;
  readonly connection: Health;
}): VNode {
  const { cluster } = useLive();
  const listed = countHealth(cluster.problems.all);
  const [dialog, setDialog] = useState<'go-to' | 'keys' | undefined>(undefined);

  const close = (): void => setDialog(undefined);
  return (
    <aside class="sidebar">
      <Brand />
      <button
        type="button"
        class="go-to"
        aria-label="Go to"
        data-key="Ctrl k"
        onClick={() => setDialog('go-to')}
      >
        <Icon name="search" />
        <span class="wide">Go to…</span>
        <kbd>Ctrl K</kbd>
      </button>
      <nav aria-label="Sections">
        {sections.map(({ name, title, keys }) => (
          <a
            key={name}
            href={href(name)}
            data-key={keys}
            aria-current={name === current ? 'page' : undefined}
          >
            <Icon name={name} />
            {title}
            {name === 'status' && listed && (
              <span class={`count ${listed.tone}`} title={listed.label}>
                {cluster.problems.all.length}
              </span>
            )}
          </a>
        ))}
      </nav>
      <User />
      <footer>
        <Badge {...connection} />
        <button
          type="button"
          class="plain wide"
          title="Keyboard shortcuts"
          data-key="?"
          onClick={() => setDialog('keys')}
        >
          <Icon name="keys" />
        </button>
        <button type="button" class="plain" title="Light or dark" onClick={toggleTheme}>
          <Icon name="theme" />
        </button>
      </footer>
      {dialog === 'go-to' && <GoTo onClose={close} />}
      {dialog === 'keys' && <KeysDialog onClose={close} />}
    </aside>
  );
}
