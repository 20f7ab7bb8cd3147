/** Reads the files for a connection to NATS. Each connection reads them again, so they can change. */
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import {
  type ConnectionOptions,
  credsAuthenticator,
  nkeyAuthenticator,
} from '@nats-io/transport-node';
import { explain, ShoalError } from '#lib/errors';
import { decodeLoosely } from '#lib/text/text-file';
import type { NatsOptions, NatsServer } from '../options.ts';

type Login = Pick<ConnectionOptions, 'authenticator' | 'user' | 'pass' | 'token'>;

async function readOption<T>(flag: string, path: string, parse: (text: string) => T): Promise<T> {
  try {
    const text = decodeLoosely(await readFile(path));
    return parse(text.replaceAll('\r\n', '\n').trim());
  } catch (error) {
    throw new ShoalError('invalid_argument', `--${flag} ${path}: ${explain(error)}`);
  }
}

export function parseLogin(text: string): Login {
  const seed = /^SU[A-Z2-7]{56}$/m.exec(text)?.[0];
  if (seed !== undefined) {
    const authenticator = text.includes('BEGIN NATS USER JWT')
      ? credsAuthenticator(Buffer.from(`${text}\n`))
      : nkeyAuthenticator(Buffer.from(seed));
    // Throws now if the key is damaged.
    authenticator('');
    return { authenticator };
  }
  if (text === '' || text.includes('\n')) {
    throw new Error('must hold user:password, a token, an NKey seed or NATS credentials');
  }
  const colon = text.indexOf(':');
  return colon < 0 ? { token: text } : { user: text.slice(0, colon), pass: text.slice(colon + 1) };
}

async function loginOf({ user, password }: NatsServer, path: string): Promise<Login> {
  if (path !== '') return readOption('nats-creds', path, parseLogin);
  if (user === '') return {};
  return password === '' ? { token: user } : { user, pass: password };
}

function requirePem(text: string): string {
  if (text.includes('-----BEGIN ')) return text;
  throw new Error('is not in PEM format');
}

async function readPems({ ca, cert, key }: NatsOptions['files']): Promise<Record<string, string>> {
  const pems: Record<string, string> = {};
  if (ca !== '') pems.ca = await readOption('nats-tlscacert', ca, requirePem);
  if (cert === '') return pems;
  pems.cert = await readOption('nats-tlscert', cert, requirePem);
  pems.key = await readOption('nats-tlskey', key, (text) => {
    // Throws if the key is not that of the certificate.
    createSecureContext({ ...pems, key: requirePem(text) });
    return text;
  });
  return pems;
}

/** Throws `invalid_argument`, with the option and the path, if a file cannot be used. */
export async function credentialsOf(
  server: NatsServer,
  files: NatsOptions['files'],
): Promise<ConnectionOptions> {
  const login = await loginOf(server, files.creds);
  const pems = await readPems(files);
  if (!server.requiresTls && Object.keys(pems).length === 0) return login;
  const { host } = server;
  // Without `host`, Node.js compares the certificate of an IP address with "localhost".
  const tls: Record<string, string> = { ...pems, host, servername: isIP(host) === 0 ? host : '' };
  return { ...login, tls };
}
