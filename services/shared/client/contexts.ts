/** Reads the contexts of Docker's client: named daemons with the certificates for them. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import { decodeLoosely, decodeText } from '#lib/text/text-file';
import type { Lookup } from '#services/shared/parse/env-file';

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
  /** Docker's current context, if the default socket was chosen instead. */
  readonly ignoredContext?: string | undefined;
}

export type Environment = Readonly<Record<string, string | undefined>>;

/** The content of `meta.json`. */
export interface ContextMeta {
  readonly Name?: string;
  readonly Metadata?: {
    readonly Description?: string;
    /** `shoal context` has made or chosen this context. */
    readonly Shoal?: boolean;
    /** `shoal user` adds the name of the user and the id of the swarm. */
    readonly ShoalUser?: string;
    readonly ShoalCluster?: string;
    /** The flags of `shoal user login`, for the next time. */
    readonly ShoalLogin?: Readonly<Record<string, string | undefined>>;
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
  return variable('DOCKER_CONFIG') || join(variable('HOME') || homedir(), '.docker');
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

export function readJson<T>(file: string): T | undefined {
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

export function missingContext(folder: string, name: string): Error {
  return new Error(`context "${name}" not found in ${folder}: see "shoal context ls"`);
}

export function readContext(folder: string, name: string): Endpoint {
  const { Host: host, SkipTLSVerify } = readContextMeta(folder, name)?.Endpoints?.docker ?? {};
  if (typeof host !== 'string') throw missingContext(folder, name);
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem']
    .map((file) => join(contextPaths(folder, name).tlsFolder, file))
    .map((file) => (existsSync(file) ? readPem(file) : undefined));
  const verifiesDaemon = SkipTLSVerify !== true;
  if ((ca ?? cert) === undefined && verifiesDaemon) return { host };
  return { host, tls: { ca, cert, key, verifiesDaemon } };
}

/**
 * The context of `context use`. Unless it is Shoal's own, it may name a Docker Engine that runs
 * beside Shoal.
 */
export function currentContext(folder: string): { name: string; isOwn: boolean } | undefined {
  try {
    const name = readJson<{ currentContext?: string }>(join(folder, 'config.json'))?.currentContext;
    if (!name || name === 'default') return undefined;
    const { Shoal, ShoalUser } = readContextMeta(folder, name)?.Metadata ?? {};
    return { name, isOwn: Boolean(Shoal || ShoalUser) };
  } catch {
    // Docker's client also goes on without a file that it cannot read.
    return undefined;
  }
}
