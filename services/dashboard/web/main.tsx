/** The entry point of the page. */

import { render } from 'preact';
import { tokenFragment } from '../protocol.ts';
import { signIn } from './data/api.ts';
import { finishLogin } from './data/login.ts';
import { App } from './shell/app.tsx';
import { applyTheme } from './shell/theme.ts';

// A link that is pasted into an open tab changes only the fragment.
addEventListener('hashchange', () => {
  if (location.hash.startsWith(tokenFragment)) location.reload();
});
applyTheme();
await signIn();
render(<App loginError={await finishLogin()} />, document.body);
