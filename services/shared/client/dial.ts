/** Opens connections to a daemon: on a unix socket, over TCP with or without TLS, or through ssh. */
import { existsSync, readFileSync } from 'node:fs';
import { connect, isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SecureContext } from 'node:tls';
import { explain } from '#lib/errors';
import type { ClientTls, Endpoint } from './contexts.ts';
import { SshConnection, sshArguments } from './ssh.ts';

const plainPort = 2375;
const tlsPort = 2376;

/** Loading TLS takes a tenth of a command's time, and most commands use the unix socket. */
const loadTls = (): typeof import('node:tls') => process.getBuiltinModule('node:tls');

function urlOf(host: string): URL {
  const url = URL.canParse(host) ? new URL(host) : undefined;
  if (url?.password) throw new Error('the address of the daemon must not contain a password');
  if (url?.hostname && url.port !== '0' && ['tcp:', 'ssh:'].includes(url.protocol)) return url;
  throw new Error(`host "${host}": want unix:///path, tcp://host:port or ssh://user@host`);
}

/** The list built into Node.js lacks the authorities that were added to this machine. */
function machineAuthorities(): string[] | undefined {
  const { SSL_CERT_FILE: chosen, NODE_EXTRA_CA_CERTS: extra = '' } = process.env;
  const file = chosen || '/etc/ssl/certs/ca-certificates.crt';
  if (!existsSync(file)) return undefined;
  return [file, extra].filter(existsSync).map((each) => readFileSync(each, 'utf8'));
}

function secureContextOf({ ca: given, cert, key }: ClientTls): SecureContext {
  try {
    const ca = given ?? machineAuthorities();
    // As for Docker's client, ca.pem may hold an intermediate certificate.
    return loadTls().createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
  } catch (error) {
    throw new Error(`cannot use the client certificate and its key: ${explain(error)}`);
  }
}

/** Throws if the address or the certificate is malformed. */
export function dialerOf({ host, tls }: Endpoint): () => Duplex {
  if (host.startsWith('unix://')) return () => connect({ path: host.slice('unix://'.length) });
  const url = urlOf(host);
  const name = url.hostname.replace(/^\[(.*)\]$/, '$1');
  if (url.protocol === 'ssh:') return () => new SshConnection('ssh', sshArguments(url, name));
  const address = { host: name, port: Number(url.port || (tls ? tlsPort : plainPort)) };
  if (tls === undefined) return () => connect(address).setNoDelay();
  const options = {
    ...address,
    ...(isIP(name) === 0 ? { servername: name } : {}),
    secureContext: secureContextOf(tls),
    rejectUnauthorized: tls.verifiesDaemon,
  };
  return () => loadTls().connect(options).setNoDelay();
}

export function isUnknownAuthority(error: unknown): boolean {
  const { code = '' } = (error ?? {}) as NodeJS.ErrnoException;
  return /SELF_SIGNED|UNABLE_TO_|CERT_SIGNATURE/.test(code);
}

function hintAt({ host, tls }: Endpoint, { code = '', message }: NodeJS.ErrnoException): string {
  if (!host.startsWith('tcp://')) return '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return '; start shoald with --tls-san for this name';
  if (isUnknownAuthority({ code })) {
    return "; the daemon belongs to another swarm, or the users' authority was replaced";
  }
  if (code !== 'ECONNRESET') return '';
  if (tls === undefined) return '; if the daemon expects TLS, use --context or --tlsverify';
  return message.includes('TLS') ? '; only unlocked managers of a swarm with users answer' : '';
}

/** Says why a connection failed and what may help. */
export function connectionError(endpoint: Endpoint, cause: NodeJS.ErrnoException): Error {
  const { host, ignoredContext: name } = endpoint;
  // A name with several addresses fails with one error for each.
  if (cause.syscall !== 'connect' && !(cause instanceof AggregateError)) {
    return new Error(`${host}: ${cause.message.trim()}${hintAt(endpoint, cause)}`, { cause });
  }
  const flag = host.startsWith('tcp://') ? ' with -H tcp://' : '';
  const why =
    cause.code === 'EACCES' ? 'permission denied (are you root?)' : `is shoald running${flag}?`;
  const hint =
    name === undefined
      ? ''
      : ` If Docker's current context names a daemon of Shoal, run "shoal context use ${name}"`;
  return new Error(`cannot connect to ${host}: ${why}${hint}`, { cause });
}
