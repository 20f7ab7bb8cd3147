/** The flags of `swarm update` for signed images, and what their change means for the swarm. */
import { createPublicKey } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { messageOf } from '#lib/errors';
import { decodeLoosely } from '#lib/text/text-file';
import {
  isSupportedKey,
  plainPrefix,
  readRules,
  rulesText,
} from '#model/settings/types/signatures';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { hasStatus } from '#services/shared/client/api';
import type { Context } from '../context.ts';

export interface SignatureFlags {
  readonly requireSignature?: readonly string[];
  readonly requireSignatureRm?: readonly string[];
}

const pemBlocks = /-----BEGIN (RSA |)PUBLIC KEY-----([^-]*)-----END \1PUBLIC KEY-----/g;

/** Returns the public keys of a PEM or DER file, as DER in base64. */
export function publicKeysOf(bytes: Buffer, file: string): string[] {
  const text = decodeLoosely(bytes);
  const advice = 'give the public key, such as cosign.pub';
  if (text.includes('PRIVATE KEY-----')) throw new Error(`${file} has a private key: ${advice}`);
  const keys = [...text.matchAll(pemBlocks)].map(([, rsa, body = '']) =>
    plainKey(Buffer.from(body, 'base64'), rsa ? 'pkcs1' : 'spki'),
  );
  if (keys.length < text.split(/-----BEGIN (?:RSA )?PUBLIC KEY/).length - 1) {
    throw new Error(`a key in ${file} is cut off or damaged`);
  }
  return (keys.length === 0 ? [plainKey(bytes, 'spki')] : keys).map((key) => {
    if (key === undefined) throw new Error(`${file} has no readable public key: ${advice}`);
    if (isSupportedKey(key)) return key;
    throw new Error(`the key in ${file} is neither ECDSA P-256 nor RSA of 2048, 3072 or 4096 bits`);
  });
}

function plainKey(der: Buffer, type: 'spki' | 'pkcs1'): string | undefined {
  try {
    return createPublicKey({ format: 'der', type, key: der })
      .export({ format: 'der', type: 'spki' })
      .toString('base64');
  } catch {
    return undefined;
  }
}

function prefixOf(text: string): string {
  const prefix = plainPrefix(text);
  if (prefix !== undefined) return prefix;
  const wanted = 'a registry or a repository without scheme, tag or *, as in example.com/team';
  throw new Error(`invalid prefix ${JSON.stringify(text)}: want ${wanted}`);
}

/** Returns the label with the flags applied. The given keys of a prefix replace its former ones. */
export async function changedRules(label: string, flags: SignatureFlags): Promise<string> {
  const rules = new Map(readRules(label));
  for (const prefix of (flags.requireSignatureRm ?? []).map(prefixOf)) {
    if (rules.delete(prefix)) continue;
    const known = [...rules.keys()].join(', ') || 'none';
    throw new Error(
      `no signature is required for the prefix ${prefix}; the prefixes are: ${known}`,
    );
  }
  const given = new Map<string, string[]>();
  for (const entry of flags.requireSignature ?? []) {
    const [, written = '', file] = /^([^=\n]*)=(.+)$/.exec(entry) ?? [];
    // The text is not quoted, because it may be a key in the place of its file.
    if (file === undefined) throw new Error('invalid --require-signature: want PREFIX=KEYFILE');
    const prefix = prefixOf(written);
    const bytes = await readFile(file).catch((cause: unknown) => {
      throw new Error(`cannot read a public key from ${file}: ${messageOf(cause)}`, { cause });
    });
    given.set(prefix, [...new Set([...(given.get(prefix) ?? []), ...publicKeysOf(bytes, file)])]);
  }
  return rulesText(new Map([...rules, ...given]));
}

async function check(context: Context, service?: string): Promise<readonly string[]> {
  const options = { query: { service } };
  const route = '/shoal/v1/signatures/check';
  return (await context.client().post<{ Warnings: string[] }>(route, options)).Warnings;
}

/** Returns the warnings about nodes. Throws for managers that would store the rules in vain. */
export function checkNodes(context: Context): Promise<readonly string[]> {
  return check(context).catch((error: unknown) => {
    // The update itself tells a user without the right what is refused.
    if (hasStatus(error, 403)) return [];
    if (!hasStatus(error, 404)) throw error;
    throw new Error('this swarm cannot require signatures: its managers do not run Shoal');
  });
}

/** Has the leader verify the images of all services, and names those that it refuses. */
export async function noteRefusedServices(context: Context): Promise<void> {
  for (const { ID, Spec } of await context.client().get<ServiceJson[]>('/services')) {
    const warnings = await check(context, ID).catch((error: unknown) =>
      hasStatus(error, 404) ? [] : [`service ${Spec.Name} was not checked: ${messageOf(error)}`],
    );
    for (const warning of warnings) context.note(`${warning}\n`);
  }
}
