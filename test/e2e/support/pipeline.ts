/** Logins in a lab whose managers listen on the network. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Lab } from './lab.ts';
import { waitFor } from './wait.ts';

const root = join(import.meta.dirname, '../../..');
const shoal = `${process.execPath} ${root}/dist/services/cli/main.js`;

/** The command that runs a TypeScript file below test/e2e. */
export function programLine(path: string): string {
  return `env -C ${root} ${process.execPath} --conditions=source test/e2e/${path}`;
}

/** Runs a script on the switch, which has no daemon. */
export function asUser(lab: Lab, script: string): Promise<string> {
  const setup = `unset DOCKER_HOST; export DOCKER_CONFIG=${lab.directory}/user; shoal() { ${shoal} "$@"; }`;
  return lab.mustExec('switch', 'sh', '-ec', `${setup}; ${script}`);
}

/** Adds a rule on m1, and returns the command for logins that this prints. */
export async function trust(lab: Lab, line: string): Promise<string> {
  const { stderr } = await lab.shoal('m1', 'user', 'trust', ...line.split(' '));
  return `${shoal} ${/user login .*/.exec(stderr)?.[0] ?? assert.fail(stderr)}`;
}

/** Returns its ADDRESS:PORT, and the flags that name it in a rule. */
export async function startIssuer(
  lab: Lab,
  ...redirectUris: readonly string[]
): Promise<Readonly<Record<'address' | 'flags', string>>> {
  const { directory } = lab;
  await lab.spawn(
    'switch',
    'issuer',
    ...programLine('support/pipeline-issuer.ts').split(' '),
    directory,
    ...redirectUris,
  );
  const url = await waitFor(
    'the issuer',
    60_000,
    async () => (await readFile(join(directory, 'issuer.url'), 'utf8')) || undefined,
  );
  const flags = `--issuer ${url} --issuer-ca ${directory}/issuer.pem --client-id shoal`;
  return { address: new URL(url).host, flags };
}

/** Starts an issuer and adds the rule `ci`. Returns two commands that log in, each with its token. */
export async function trustPipeline(
  lab: Lab,
  stack: string,
  ...redirectUris: readonly string[]
): Promise<readonly [string, string]> {
  const { directory } = lab;
  const { flags } = await startIssuer(lab, ...redirectUris);
  const login = await trust(
    lab,
    `ci ${flags} --pipeline --claim ref=main --role operator --stack ${stack} --yes`,
  );
  return [`${login} <${directory}/first.jwt`, `${login} <${directory}/second.jwt`];
}
