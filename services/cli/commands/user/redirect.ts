/** Sends the user's browser to the issuer, and receives the code on a loopback port. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { systemClock } from '#lib/clock';
import { explain } from '#lib/errors';
import { authorizationUrl, codeOf, isHttpsUrl, newSecret } from '#lib/oidc/code-flow';
import { systemRandom } from '#lib/random';
import type { LoginPageJson } from '#services/shared/api-types/users';
import type { Context } from '../../context.ts';
import { browserOf, openInBrowser } from '../dashboard/browser.ts';

/** Time to find a password and a second factor. */
const waitMinutesMax = 10;

interface Visit {
  readonly page: LoginPageJson;
  readonly issuer: string;
  readonly nonce: string;
  readonly opens: boolean;
}

export async function codeFromBrowser(
  context: Context,
  { page, issuer, nonce, opens }: Visit,
): Promise<Record<'Code' | 'Verifier' | 'RedirectURI', string>> {
  if (!isHttpsUrl(page.URL)) throw new Error('the manager names a login page without HTTPS');
  const [state, verifier] = [newSecret(systemRandom), newSecret(systemRandom)];
  const { promise: arrived, resolve, reject } = Promise.withResolvers<URLSearchParams>();
  const server = createServer(({ url = '' }, response) => {
    const query = new URLSearchParams(url.slice(url.indexOf('?') + 1));
    const isOwn = query.get('state') === state;
    if (isOwn) response.on('close', () => resolve(query));
    response.writeHead(isOwn ? 200 : 404, { 'content-type': 'text/plain' });
    response.end(
      isOwn
        ? 'You can close this page. The terminal shows the result.\n'
        : 'This is not the login that shoal waits for.\n',
    );
  });
  await once(server.listen(page.RedirectPort, '127.0.0.1'), 'listening').catch((error: unknown) => {
    throw new Error(`the login needs port ${page.RedirectPort} of this machine: ${explain(error)}`);
  });
  const { port } = server.address() as AddressInfo;
  // Whatever the manager says, the code goes only to this machine.
  const host = page.RedirectHost === 'localhost' ? 'localhost' : '127.0.0.1';
  const redirectUri = `http://${host}:${port}/callback`;
  const timer = systemClock.schedule(waitMinutesMax * 60_000, () =>
    reject(
      new Error(
        `no browser came back within ${waitMinutesMax} minutes: does the issuer allow the redirect URI ${redirectUri}?`,
      ),
    ),
  );
  const cleanUps = [context.onInterrupt(() => reject(new Error('the login was interrupted')))];
  try {
    const link = authorizationUrl(page.URL, { redirectUri, state, nonce, verifier });
    context.note(`Log in at ${issuer} with this link:\n`);
    context.print(`${link}\n`);
    const browser = opens ? browserOf(context, process.platform) : undefined;
    if (browser !== undefined) cleanUps.push(openInBrowser(context, browser, link));
    else
      context.note(
        `To open it on another machine, first run there: ssh -L ${port}:127.0.0.1:${port} THIS_HOST\n`,
      );
    return { Code: codeOf(await arrived, issuer), Verifier: verifier, RedirectURI: redirectUri };
  } finally {
    timer.cancel();
    for (const cleanUp of cleanUps) cleanUp();
    server.close().closeAllConnections();
  }
}
