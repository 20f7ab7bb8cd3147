/**
 * Opens the key file of a Docker node. It holds the node's private key and, in PEM headers, the keys
 * of a manager's log. With autolock, the unlock key encrypts all of them. Pure.
 */
import { createPrivateKey } from 'node:crypto';
import { damaged, stateError } from './problems.ts';
import { keyBytes, unseal } from './sealed.ts';

/** The second exists while Docker replaces the key; the log may then use both. */
const logKeyHeaders = ['raft-dek', 'raft-dek-pending'];
/** Old Engines encrypt the key with these, in this order. */
const encryptionHeaders = ['Proc-Type', 'DEK-Info'];

export interface KeyFile {
  readonly path: string;
  readonly isLocked: boolean;
  readonly headers: ReadonlyMap<string, string>;
  /** Without the headers that only Docker understands. */
  readonly pem: string;
}

export interface Keys {
  readonly keyPem: string;
  /** Empty on a worker. */
  readonly logKeys: readonly Uint8Array[];
}

export function parseKeyFile(text: string, path: string): KeyFile {
  const [first = '', ...rest] = text.trim().split(/\r?\n/);
  if (!/^-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----$/.test(first)) {
    throw damaged(path, 'it is not a private key');
  }
  const headers = new Map<string, string>();
  const body: string[] = [];
  for (const line of rest) {
    const colon = line.indexOf(':');
    if (colon !== -1) headers.set(line.slice(0, colon), line.slice(colon + 1).trim());
    else if (line !== '') body.push(line);
  }
  const kept = encryptionHeaders
    .filter((name) => headers.has(name))
    .map((name) => `${name}: ${headers.get(name)}`);
  const pem = [first, ...kept, ...(kept.length > 0 ? [''] : []), ...body, ''].join('\n');
  return { path, isLocked: first.includes('ENCRYPTED') || kept.length > 0, headers, pem };
}

/** Returns PKCS #8 in the clear, or undefined if the key is damaged or the passphrase is wrong. */
function privateKeyIn(pem: string, passphrase: Uint8Array | undefined): string | undefined {
  try {
    const key = createPrivateKey({ key: pem, passphrase: Buffer.from(passphrase ?? []) });
    return key.export({ type: 'pkcs8', format: 'pem' }).toString();
  } catch {
    // OpenSSL does not tell the two apart.
    return undefined;
  }
}

/** Ignores `unlockKey` if the file is not locked. */
export function openKeyFile(file: KeyFile, unlockKey: Uint8Array | undefined): Keys {
  const { path, isLocked, headers, pem } = file;
  const logKeys = logKeyHeaders
    .flatMap((name) => headers.get(name) ?? [])
    .map((text) => unseal(Buffer.from(text, 'base64'), unlockKey ? [unlockKey] : [], path));
  if (isLocked && unlockKey === undefined) {
    const remedy = 'give its key with --unlock-key-file; `docker swarm unlock-key -q` prints it';
    throw stateError('locked', `Docker's swarm is locked: ${remedy}`);
  }
  const keyPem = privateKeyIn(pem, unlockKey);
  if (isLocked && keyPem === undefined && logKeys.every((key) => key === undefined)) {
    const remedy =
      '`docker swarm unlock-key -q` prints the current key; a backup needs the key of its time';
    throw stateError('wrong-key', `the unlock key does not open ${path}: ${remedy}`);
  }
  if (keyPem === undefined) throw damaged(path, 'its private key cannot be read');
  if (!logKeys.every((key): key is Uint8Array => key?.length === keyBytes)) {
    throw damaged(path, 'the key of the log in its header cannot be read');
  }
  return { keyPem, logKeys };
}
