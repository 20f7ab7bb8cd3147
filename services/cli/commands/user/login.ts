/** `shoal user login`: exchanges a login at an issuer for a certificate, and saves a context. */

import { verify } from 'node:crypto';
import { access, constants, mkdir } from 'node:fs/promises';
import { systemClock } from '#lib/clock';
import { withDeadline } from '#lib/http/web';
import { nonceOfKey } from '#lib/oidc/code-flow';
import { warningText } from '#lib/text/warning';
import { createCsr, publicKeyOfCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { rootDigest } from '#lib/tls/verify';
import type { LoginJson, LoginOfferJson, LoginPageJson } from '#services/shared/api-types/users';
import type { Json } from '#services/shared/client/api';
import { Client } from '#services/shared/client/client';
import { configFolder, contextPaths, readContextMeta } from '#services/shared/client/contexts';
import { isUnknownAuthority } from '#services/shared/client/dial';
import { isContextName, writeContext } from '#services/shared/client/save-context';
import type { Context } from '../../context.ts';
import { tcpHost } from './issue.ts';
import { codeFromBrowser } from './redirect.ts';
import { readInput } from './trust.ts';

/** The context keeps these for the next login. */
type Choices = Readonly<Partial<Record<'caHash' | 'rule' | 'issuer' | 'clientId', string>>>;

export interface LoginFlags extends Choices {
  readonly address?: string;
  readonly tokenStdin?: boolean;
  readonly open: boolean;
}

interface Manager {
  readonly host: string;
  /** Undefined for the machine's authorities. */
  readonly ca: string | undefined;
  readonly verifiesDaemon: boolean;
}

/** Longer than a manager keeps a connection without a certificate. */
const answerMsMax = 30_000;

function ask<T>({ host, ...tls }: Manager, below: string, body?: Json): Promise<T> {
  const client = new Client({ host, tls: { ...tls, cert: undefined, key: undefined } });
  const path = `/shoal/v1/login${below}`;
  const limit = { clock: systemClock, limitMs: answerMsMax, peer: host };
  return withDeadline(limit, new AbortController().signal, () =>
    body === undefined ? client.get<T>(path) : client.post<T>(path, { body }),
  ).finally(() => client.close());
}

async function offerOf(manager: Manager): Promise<LoginOfferJson> {
  try {
    return await ask(manager, '');
  } catch (error) {
    if (manager.ca !== undefined || !isUnknownAuthority((error as Error).cause)) throw error;
    throw new Error(
      `cannot verify ${manager.host}: give the --ca-hash that "shoal user trust" has printed`,
    );
  }
}

/** Takes nothing from the unverified answer but authorities that the hash vouches for. */
async function pinnedAuthorities(host: string, caHash: string): Promise<string> {
  if (!/^[\da-f]{64}$/.test(caHash))
    throw new Error('invalid --ca-hash: want 64 hexadecimal digits');
  const {
    CA = '',
    ServerCA,
    ServerCASignature,
  } = await offerOf({ host, ca: undefined, verifiesDaemon: false });
  const isKnown =
    rootDigest(CA) === caHash &&
    verify('sha256', Buffer.from(ServerCA), CA, Buffer.from(ServerCASignature, 'base64'));
  if (isKnown) return CA + ServerCA;
  throw new Error(
    `${host} does not match --ca-hash: it belongs to another swarm, or the users' authority was ` +
      'replaced; an admin finds the hash with "shoal user inspect RULE"',
  );
}

function chooseProvider(
  { Providers }: LoginOfferJson,
  { issuer, clientId }: Choices,
): LoginOfferJson['Providers'][number] {
  if (Providers.length === 0) throw new Error('the swarm trusts only pipelines: use --token-stdin');
  const [first, second] = Providers.filter(
    ({ Issuer, ClientID }) => (issuer || Issuer) === Issuer && (clientId || ClientID) === ClientID,
  );
  if (first !== undefined && second === undefined) return first;
  const all = Providers.map(({ Issuer, ClientID }) => `--issuer ${Issuer} --client-id ${ClientID}`);
  throw new Error(`choose where to log in: ${all.join(', or ')}`);
}

/** The fields of the request that say who logs in. */
async function proofOf(
  context: Context,
  manager: Manager,
  flags: LoginFlags,
  csr: string,
): Promise<Json> {
  const offer = await offerOf(manager);
  if (flags.tokenStdin) {
    const Token = await readInput(context, '--token-stdin', '-');
    if (Token === '')
      throw new Error('--token-stdin: the input is empty; may this job have an ID token?');
    return { Token };
  }
  const { ID, Issuer: issuer } = chooseProvider(offer, flags);
  const page = await ask<LoginPageJson>(manager, `/${ID}`);
  const nonce = nonceOfKey(publicKeyOfCsr(csr));
  return {
    Provider: ID,
    ...(await codeFromBrowser(context, { page, issuer, nonce, opens: flags.open })),
  };
}

export async function login(context: Context, name: string, given: LoginFlags): Promise<void> {
  if (!isContextName(name)) {
    const advice = 'use two or more letters, digits and _.+-, but not "default"';
    throw new Error(`"${name}" cannot be the name of a context: ${advice}`);
  }
  const folder = configFolder(context.variable);
  const old = readContextMeta(folder, name);
  if (old !== undefined && old.Metadata?.ShoalLogin === undefined) {
    throw new Error(`context "${name}" exists and is not from a login: choose another name`);
  }
  const flags: LoginFlags = { ...old?.Metadata?.ShoalLogin, ...given };
  const { caHash, rule, issuer, clientId, address = old?.Endpoints?.docker?.Host } = flags;
  if (address === undefined) {
    throw new Error(
      `context "${name}" is new: give --address and --ca-hash, as "shoal user trust" has printed them`,
    );
  }
  // A token works only once, so this must fail first.
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await access(folder, constants.W_OK);
  const host = tcpHost(address);
  const ca = caHash === undefined ? undefined : await pinnedAuthorities(host, caHash);
  const manager = { host, ca, verifiesDaemon: true };
  const key = generateKey();
  const CSR = createCsr(key, { commonName: 'login' });
  const body = { ...(await proofOf(context, manager, flags, CSR)), CSR, Rule: rule, Context: name };
  const { User, Certificate, ExpiresAt, OtherRules, UncheckedRules } = await ask<LoginJson>(
    manager,
    '',
    body,
  );
  const ShoalLogin = { caHash, rule, issuer, clientId };
  await writeContext(contextPaths(folder, name), {
    meta: {
      Name: name,
      Metadata: { Description: `Shoal login ${User.Name}`, Shoal: true, ShoalLogin },
      Endpoints: { docker: { Host: host, SkipTLSVerify: false } },
    },
    pems: { ...(ca && { ca }), cert: Certificate, key },
  });
  context.print(`${User.Name} (${User.Role} of ${User.Stacks.join(', ') || 'the whole swarm'})\n`);
  if (UncheckedRules) {
    context.note(
      warningText(
        "the issuer's UserInfo endpoint has failed, so some rules were not checked. " +
          'If you expected other rights, log in again.',
      ),
    );
  }
  if (OtherRules.length > 0)
    context.note(`With --rule you can also use: ${OtherRules.join(', ')}\n`);
  context.note(
    `The login is valid until ${ExpiresAt}. Try:\n\n    shoal --context ${name} service ls\n\n`,
  );
}
