/** `shoal user trust`, and the flags for a provider that `user update` has, too. */

import { createReadStream } from 'node:fs';
import { explain } from '#lib/errors';
import { readAtMost } from '#lib/read-at-most';
import { decodeText } from '#lib/text/text-file';
import { warningText } from '#lib/text/warning';
import { isAddress } from '#model/access/people';
import type { CreatedRuleJson, UserJson } from '#services/shared/api-types/users';
import type { Json } from '#services/shared/client/api';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';
import { exclusionsIn } from './exclusions.ts';
import { gapFindings, ruleWarnings } from './warnings.ts';

export interface ProviderFlags {
  readonly issuerCa?: string;
  readonly clientSecretFile?: string;
  readonly scopes?: string;
  readonly onlyScopes?: string;
  readonly redirectHost?: string;
  readonly redirectPort?: string;
}

export interface TrustFlags
  extends ProviderFlags,
    ConsentFlags,
    Readonly<Record<'claim' | 'exclude' | 'stack' | 'share', readonly string[]>> {
  readonly issuer: string;
  readonly clientId: string;
  readonly role: string;
  readonly pipeline?: boolean;
}

/** The daemon takes no longer token or CA. */
const inputBytesMax = 32_768;

export function withProviderFlags(command: ShoalCommand): ShoalCommand {
  return command
    .option('--issuer-ca <file>', "Private root of the issuer's certificate")
    .option('--client-secret-file <file>', 'File with the client secret, or "-" for stdin')
    .option('--scopes <string>', 'Further scopes to ask for, separated by commas')
    .option('--only-scopes <string>', 'Scopes to ask for instead of the guessed ones')
    .option('--redirect-host <host>', '"localhost" if the issuer refuses 127.0.0.1')
    .option('--redirect-port <port>', 'Loopback port for "user login" (default: any)');
}

/** The file `-` is the standard input. */
export async function readInput(context: Context, flag: string, file: string): Promise<string> {
  try {
    const bytes = await readAtMost(
      file === '-' ? context.input() : createReadStream(file),
      inputBytesMax,
    );
    if (bytes === undefined) throw new Error(`it has over ${inputBytesMax} bytes`);
    return decodeText(bytes, 'it').trim();
  } catch (error) {
    throw new Error(`cannot read the input of ${flag}: ${explain(error)}`);
  }
}

/** Undefined without any of the flags. An empty value removes a setting. */
export async function providerJson(
  context: Context,
  flags: ProviderFlags,
): Promise<Json | undefined> {
  const {
    issuerCa,
    clientSecretFile: secret,
    onlyScopes,
    redirectHost,
    redirectPort: port,
  } = flags;
  if (flags.scopes !== undefined && onlyScopes !== undefined) {
    throw new Error('conflicting options: give either --scopes or --only-scopes, not both');
  }
  const scopes = flags.scopes ?? onlyScopes;
  if ((issuerCa ?? secret ?? scopes ?? redirectHost ?? port) === undefined) return undefined;
  if (!/^\d{0,5}$/.test(port ?? ''))
    throw new Error(`invalid --redirect-port "${port}": want a port`);
  return {
    CA: issuerCa && (await readInput(context, '--issuer-ca', issuerCa)),
    ClientSecret: secret && (await readInput(context, '--client-secret-file', secret)),
    Scopes: scopes?.replaceAll(',', ' '),
    OnlyScopes: Boolean(onlyScopes),
    RedirectHost: redirectHost,
    RedirectPort: port === undefined ? undefined : Number(port),
  };
}

/** The scopes that replace the guess once the flags apply, or nothing. */
export function onlyScopesOf({ Provider }: UserJson, flags: ProviderFlags): string {
  return (
    flags.onlyScopes ?? (flags.scopes === undefined && Provider?.OnlyScopes ? Provider.Scopes : '')
  );
}

function noteWarnings(context: Context, rule: UserJson, flags: TrustFlags): void {
  const warnings = ruleWarnings({
    addedClaims: flags.claim,
    excluded: flags.exclude,
    onlyScopes: onlyScopesOf(rule, flags),
  });
  context.note(warnings);
  if (flags.exclude.some(isAddress)) {
    context.note(
      warningText(
        'an excluded address locks someone out only until it changes. Also exclude the subject.',
      ),
    );
  }
}

export async function trust(context: Context, name: string, given: TrustFlags): Promise<void> {
  const flags = { ...given, exclude: given.exclude.flatMap(exclusionsIn) };
  const client = context.client();
  const { issuer: Issuer, clientId: ClientID, pipeline: Pipeline } = flags;
  const body = {
    Name: name,
    Role: flags.role,
    Stacks: flags.stack,
    Shared: flags.share,
    Trust: { Issuer, ClientID, Pipeline, Claims: flags.claim, Excluded: flags.exclude },
    Provider: await providerJson(context, flags),
  };
  const rule = { name, isPipeline: Pipeline === true, claims: flags.claim };
  await requireConsent(context, flags, gapFindings(rule));
  const { User, Hosts, NodeAddr } = await client.post<CreatedRuleJson>('/shoal/v1/users/trust', {
    body,
  });
  const host = client.endpoint.tls ? client.host : Hosts[0];
  const address = host?.replace('tcp://', '') ?? NodeAddr;
  const command = `shoal user login swarm --address ${address} --ca-hash ${User.CAHash}`;
  context.print(`${name}\n`);
  if (Pipeline)
    context.note(`A pipeline sends its ID token to:\n\n    ${command} --token-stdin\n\n`);
  else {
    const port = User.Provider?.RedirectPort;
    const origin = `http://${User.Provider?.RedirectHost || '127.0.0.1'}`;
    const uri = port ? `${origin}:${port}/callback` : `${origin}/callback, with any port`;
    context.note(
      `The issuer must allow the redirect URI ${uri}. People run:\n\n    ${command}\n\n`,
    );
  }
  noteWarnings(context, User, flags);
  if (host !== undefined) return;
  context.note(
    'This manager does not listen on the network yet: add -H tcp://0.0.0.0:2376 to shoald.\n',
  );
}
