/** `shoal user add` and `renew`. The private key is made here, and the daemon never sees it. */

import { access, constants, mkdir, stat } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { basename, dirname } from 'node:path';
import { explain } from '#lib/errors';
import { newId } from '#lib/ids';
import { systemRandom } from '#lib/random';
import { parseDuration } from '#lib/text/duration';
import { createCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import type { IssuedJson } from '#services/shared/api-types/users';
import type { Json } from '#services/shared/client/api';
import { configFolder, contextPaths, readContextMeta } from '#services/shared/client/contexts';
import { dialerOf } from '#services/shared/client/dial';
import {
  isContextName,
  type StoredContext,
  writeContext,
} from '#services/shared/client/save-context';
import type { Context } from '../../context.ts';
import { exportContext, exportPkcs12, requireOpenssl } from './save.ts';

export interface IssueFlags {
  readonly expiry?: string;
  readonly address?: string;
  readonly contextName?: string;
  readonly output?: string;
  readonly p12?: string;
}

interface Target {
  readonly folder: string;
  readonly name: string;
  /** From --address, or from the context that is replaced. */
  readonly host: string | undefined;
}

const daySeconds = 86_400;

function secondsOf(expiry: string): number {
  const [, count, unit] = /^(\d{1,4})(d|h)$/.exec(expiry) ?? [];
  const hint = `invalid --expiry "${expiry}": want a time such as 90d, 12h or 30m`;
  let seconds: number;
  try {
    seconds = count
      ? Number(count) * (unit === 'd' ? daySeconds : 3600)
      : parseDuration(expiry) / 1e9;
  } catch (cause) {
    throw new Error(hint, { cause });
  }
  if (seconds < 1) throw new Error(hint);
  return Math.floor(seconds);
}

export function tcpHost(address: string): string {
  const bare = address.replace(/^tcp:\/\//, '');
  const host = `tcp://${isIPv6(bare) ? `[${bare}]` : bare}`;
  if (bare.includes('/')) throw new Error(`invalid --address "${address}": want HOST[:PORT]`);
  dialerOf({ host });
  return /:\d+$/.test(host) ? host : `${host}:2376`;
}

async function requireWritable(file: string): Promise<void> {
  try {
    await access(dirname(file), constants.W_OK);
  } catch (error) {
    throw new Error(`cannot write ${file}: ${explain(error)}`);
  }
  const existing = await stat(file).catch(() => undefined);
  if (existing?.isFile() === false)
    throw new Error(`cannot write ${file}: it is not a regular file`);
}

/** Finds problems before a certificate exists whose key would be lost. */
async function prepare(context: Context, user: string, flags: IssueFlags): Promise<Target> {
  const folder = configFolder(context.variable);
  const name = flags.contextName ?? user.replace(/[^\w.-]/g, '-');
  if (!isContextName(name)) {
    throw new Error(`"${name}" cannot be the name of a context: choose one with --context-name`);
  }
  const host = flags.address === undefined ? undefined : tcpHost(flags.address);
  for (const file of [flags.output, flags.p12]) if (file !== undefined) await requireWritable(file);
  if (flags.p12 !== undefined) await requireOpenssl();
  if (flags.output !== undefined) return { folder, name, host };
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await access(folder, constants.W_OK);
  const existing = readContextMeta(folder, name);
  if (existing === undefined) return { folder, name, host };
  const { ID } = await context.client().get('/swarm');
  if (existing.Metadata?.ShoalUser !== user || existing.Metadata.ShoalCluster !== ID) {
    throw new Error(`context "${name}" exists for another user or swarm: use --context-name`);
  }
  return { folder, name, host: host ?? existing.Endpoints?.docker?.Host };
}

async function save(
  context: Context,
  made: StoredContext,
  { folder, name }: Target,
  { output, p12 }: IssueFlags,
): Promise<void> {
  const host = made.meta.Endpoints?.docker?.Host;
  if (output === undefined) {
    await writeContext(contextPaths(folder, name), made);
    context.note(
      `The context "${name}" connects to ${host}. Try:\n\n    shoal --context ${name} service ls\n\n`,
    );
  } else {
    await exportContext(made, output);
    context.note(`${output} has the private key for ${host}. The user runs:\n\n`);
    context.note(`    shoal context import ${name} ${basename(output)}\n\n`);
  }
  if (p12 === undefined) return;
  const password = newId(systemRandom);
  await exportPkcs12(made, p12, password);
  context.note(`Import ${p12} into a browser with the password ${password}\n`);
}

/** Sends `fields` and a certificate request to `path`, and saves the result. */
export async function issue(
  context: Context,
  user: string,
  flags: IssueFlags,
  { path, fields }: { readonly path: string; readonly fields: Json },
): Promise<void> {
  const client = context.client();
  const ValidSeconds = flags.expiry === undefined ? 0 : secondsOf(flags.expiry);
  const target = await prepare(context, user, flags);
  const key = generateKey();
  const chosen = target.host ?? (client.endpoint.tls ? tcpHost(client.host) : undefined);
  const ServerName = chosen && new URL(chosen).hostname.replace(/^\[|\]$/g, '');
  const body = { ...fields, CSR: createCsr(key, { commonName: user }), ValidSeconds, ServerName };
  const issued = await client.post<IssuedJson>(path, { body });
  const known = chosen ?? issued.Hosts[0];
  const meta = {
    Name: target.name,
    Metadata: {
      Description: `Shoal user ${user}`,
      ShoalUser: user,
      ShoalCluster: issued.ClusterID,
    },
    Endpoints: { docker: { Host: known ?? tcpHost(issued.NodeAddr), SkipTLSVerify: false } },
  };
  context.print(`${user}\n`);
  context.note(`The certificate is valid until ${issued.User.Certificates.at(-1)?.ExpiresAt}.\n`);
  try {
    await save(
      context,
      { meta, pems: { ca: issued.CA, cert: issued.Certificate, key } },
      target,
      flags,
    );
  } catch (error) {
    throw new Error(
      `cannot save the certificate: ${explain(error)}; run "shoal user renew ${user}"`,
    );
  }
  if (known !== undefined) return;
  context.note(
    'This manager does not listen on the network yet: add -H tcp://0.0.0.0:2376 to shoald.\n',
  );
}
