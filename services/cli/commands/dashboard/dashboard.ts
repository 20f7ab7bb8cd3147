/** `shoal dashboard`: serves the dashboard on loopback and opens it in the browser. */
import type { Command } from 'commander';
import { systemRandom } from '#lib/random';
import { pagePath } from '#services/dashboard/protocol';
import { DashboardProxy } from '#services/dashboard/proxy/proxy';
import { hasStatus } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { browserOf, openInBrowser } from './browser.ts';

interface DashboardFlags {
  readonly port?: string;
  readonly open: boolean;
}

function parsePort(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) < 2 ** 16) return Number(text);
  throw new Error(`--port ${JSON.stringify(text)}: want a number from 0 to 65535`);
}

/** Fails in the terminal, rather than in the browser, if the daemon cannot serve the dashboard. */
async function checkDaemon(client: Client): Promise<void> {
  try {
    (await client.open('GET', '/shoal/v1/overview')).destroy();
  } catch (cause) {
    if (!hasStatus(cause, 404)) throw cause;
    throw new Error(`${client.host} has no dashboard: choose a manager of Shoal with -H`, {
      cause,
    });
  }
  (await client.open('GET', pagePath)).resume();
}

async function listen(proxy: DashboardProxy, port: number): Promise<void> {
  try {
    await proxy.listen(port);
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = code === 'EADDRINUSE' ? 'it is in use' : message;
    throw new Error(
      `cannot listen on port ${port}: ${why}; without --port, shoal chooses a free one`,
      { cause },
    );
  }
}

async function dashboard(context: Context, flags: DashboardFlags): Promise<void> {
  const port = parsePort(flags.port ?? '0');
  const client = context.client();
  await checkDaemon(client);
  let cleanUp = (): void => {};
  const proxy = new DashboardProxy({
    random: systemRandom,
    connect: () => client.connect(),
    claim: client.claim,
    onSignIn: () => {
      cleanUp();
      context.note('A browser has signed in. For another one, use:\n');
      context.print(`${proxy.newLink()}\n`);
    },
  });
  await listen(proxy, port);
  try {
    const interrupted = new Promise<void>((resolve) => context.onInterrupt(resolve));
    const link = proxy.newLink();
    context.note(`Serving the dashboard of ${client.host} until Ctrl-C. This link works once:\n`);
    context.print(`${link}\n`);
    const browser = flags.open ? browserOf(context, process.platform) : undefined;
    if (browser !== undefined) cleanUp = openInBrowser(context, browser, link);
    else if (flags.open) {
      const { port, host } = new URL(link);
      context.note(
        `To open it on another machine, first run there: ssh -L ${port}:${host} THIS_HOST\n`,
      );
    }
    await interrupted;
  } finally {
    cleanUp();
    await proxy.close();
  }
}

export function dashboardCommand(context: Context): Command {
  return new ShoalCommand('dashboard')
    .description('Open the dashboard of the swarm in a browser')
    .option('-p, --port <port>', 'Port on loopback (default: a free one)')
    .option('--no-open', 'Only print the link')
    .examples('shoal dashboard', 'shoal dashboard --no-open --port 8099')
    .action((flags: DashboardFlags) => dashboard(context, flags));
}
