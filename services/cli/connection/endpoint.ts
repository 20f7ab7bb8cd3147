/** Chooses the daemon to talk to, by the flags, variables and contexts that Docker's client has. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ClientTls, Endpoint, Environment } from './contexts.ts';
import { configFolder, currentOwnContext, readContext, readPem } from './contexts.ts';

export const defaultHost = 'unix:///run/shoal/docker.sock';

export interface ConnectionFlags {
  readonly host?: string;
  readonly context?: string;
  readonly tlsverify?: boolean;
  readonly tlscacert?: string;
  readonly tlscert?: string;
  readonly tlskey?: string;
}

function tlsOf(flags: ConnectionFlags, env: Environment): ClientTls | undefined {
  const { tlsverify, tlscacert, tlscert, tlskey } = flags;
  const isAsked = (tlsverify ?? tlscacert ?? tlscert ?? tlskey) !== undefined;
  if (!isAsked && !env.DOCKER_TLS_VERIFY) return undefined;
  const read = (given: string | undefined, name: string): string | undefined => {
    const file = given ?? join(env.DOCKER_CERT_PATH || configFolder((key) => env[key]), name);
    return given !== undefined || existsSync(file) ? readPem(file) : undefined;
  };
  return {
    ca: read(tlscacert, 'ca.pem'),
    cert: read(tlscert, 'cert.pem'),
    key: read(tlskey, 'key.pem'),
    verifiesDaemon: tlsverify ?? true,
  };
}

/**
 * The first of: --context, -H, SHOAL_HOST, DOCKER_HOST, DOCKER_CONTEXT, Docker's current context if
 * `shoal user` made it, and the default socket.
 */
export function endpointOf(flags: ConnectionFlags, env: Environment): Endpoint {
  if (flags.context !== undefined && flags.host !== undefined) {
    throw new Error('conflicting options: give either --host or --context, not both');
  }
  const host = flags.host ?? (env.SHOAL_HOST || env.DOCKER_HOST || undefined);
  const folder = configFolder((key) => env[key]);
  const context =
    flags.context ??
    (host === undefined ? env.DOCKER_CONTEXT || currentOwnContext(folder) : undefined);
  if (context !== undefined && context !== 'default') return readContext(folder, context);
  if (host?.startsWith('tcp://')) return { host, tls: tlsOf(flags, env) };
  return { host: host ?? defaultHost };
}
