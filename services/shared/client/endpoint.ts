/** Chooses the daemon to talk to, by the flags, variables and contexts that Docker's client has. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Lookup } from '#services/shared/parse/env-file';
import type { ClientTls, Endpoint, Environment } from './contexts.ts';
import { configFolder, currentContext, readContext, readPem } from './contexts.ts';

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

export function hostOf(flags: ConnectionFlags, variable: Lookup): string | undefined {
  return flags.host ?? (variable('SHOAL_HOST') || variable('DOCKER_HOST') || undefined);
}

/** Undefined if commands go to the address of `hostOf`, or to the default socket. */
export function contextNameOf(flags: ConnectionFlags, variable: Lookup): string | undefined {
  if (flags.context !== undefined || hostOf(flags, variable) !== undefined) return flags.context;
  const current = currentContext(configFolder(variable));
  return variable('DOCKER_CONTEXT') || (current?.isOwn === true ? current.name : undefined);
}

/**
 * The first of: --context, -H, SHOAL_HOST, DOCKER_HOST, DOCKER_CONTEXT, Docker's current context if
 * `shoal` has made or chosen it, and the default socket.
 */
export function endpointOf(flags: ConnectionFlags, env: Environment): Endpoint {
  if (flags.context !== undefined && flags.host !== undefined) {
    throw new Error('conflicting options: give either --host or --context, not both');
  }
  const variable: Lookup = (key) => env[key];
  const folder = configFolder(variable);
  const context = contextNameOf(flags, variable);
  if (context !== undefined && context !== 'default') return readContext(folder, context);
  const host = hostOf(flags, variable);
  if (host?.startsWith('tcp://')) return { host, tls: tlsOf(flags, env) };
  if (host !== undefined || context !== undefined) return { host: host ?? defaultHost };
  return { host: defaultHost, ignoredContext: currentContext(folder)?.name };
}
