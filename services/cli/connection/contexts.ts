/** Reads the contexts of Docker's client: named daemons with the certificates for them. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import { decodeLoosely, decodeText } from '#lib/text/text-file';
import type { Lookup } from '#services/parse/env-file';

/** Certificates and the key, as PEM. */
export interface ClientTls {
  /** Undefined for the system's authorities. */
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly verifiesDaemon: boolean;
}

export interface Endpoint {
  /** `unix:///path`, `tcp://host[:port]` or `ssh://[user@]host[:port][/socket]`. */
  readonly host: string;
  readonly tls?: ClientTls | undefined;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** The content of `meta.json`. */
export interface ContextMeta {
  readonly Name?: string;
  /** `shoal user` adds the name of the user and the id of the swarm. */
  readonly Metadata?: {
    readonly Description?: string;
    readonly ShoalUser?: string;
    readonly ShoalCluster?: string;
  };
  readonly Endpoints?: {
    readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean };
  };
}

export interface ContextPaths {
  readonly metaFile: string;
  readonly tlsFolder: string;
}

export function configFolder(variable: Lookup): string {
  return variable('DOCKER_CONFIG') || join(variable('HOME') || '/root', '.docker');
}

export function contextPaths(folder: string, name: string): ContextPaths {
  // Most commands use no context, so they need not load this large module.
  const { createHash } = process.getBuiltinModule('node:crypto');
  const id = createHash('sha256').update(name).digest('hex');
  return {
    metaFile: join(folder, 'contexts', 'meta', id, 'meta.json'),
    tlsFolder: join(folder, 'contexts', 'tls', id, 'docker'),
  };
}

export function readPem(file: string): string {
  const text = decodeLoosely(readFileSync(file));
  if (text.includes('-----BEGIN ')) return text;
  throw new Error(`${file} holds no certificate or key in PEM form`);
}

function readJson<T>(file: string): T | undefined {
  if (!existsSync(file)) return undefined;
  try {
    return JSON.parse(decodeText(readFileSync(file), file)) ?? undefined;
  } catch (error) {
    throw new Error(`cannot read ${file}: ${explain(error)}`);
  }
}

export function readContextMeta(folder: string, name: string): ContextMeta | undefined {
  return readJson(contextPaths(folder, name).metaFile);
}

export function readContext(folder: string, name: string): Endpoint {
  const { Host: host, SkipTLSVerify } = readContextMeta(folder, name)?.Endpoints?.docker ?? {};
  if (typeof host !== 'string') {
    throw new Error(`context "${name}" not found in ${folder}: see "docker context ls"`);
  }
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem']
    .map((file) => join(contextPaths(folder, name).tlsFolder, file))
    .map((file) => (existsSync(file) ? readPem(file) : undefined));
  const verifiesDaemon = SkipTLSVerify !== true;
  if ((ca ?? cert) === undefined && verifiesDaemon) return { host };
  return { host, tls: { ca, cert, key, verifiesDaemon } };
}

/**
 * The context of `docker context use`, if it is that of a Shoal user. Any other may name a Docker
 * Engine that runs beside Shoal.
 */
export function currentOwnContext(folder: string): string | undefined {
  try {
    const name = readJson<{ currentContext?: string }>(join(folder, 'config.json'))?.currentContext;
    return name && readContextMeta(folder, name)?.Metadata?.ShoalUser ? name : undefined;
  } catch {
    // Docker's client also goes on without a file that it cannot read.
    return undefined;
  }
}
