/**
 * Loads the CA certificates and client certificates for a registry, from the node's certificate
 * store and from directories like Docker's `certs.d`. They are reloaded when a file changes.
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createSecureContext, rootCertificates, type SecureContext } from 'node:tls';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import { decodeLoosely } from '#lib/text/text-file';
import type { RegistrySettings } from '../settings.ts';

/** The certificate stores of Debian, Red Hat, SUSE and Alpine. */
const authoritiesFiles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];

export type CertificatesOptions = Pick<RegistrySettings, 'certificateFolders' | 'authoritiesFile'>;

interface CachedContext {
  readonly context: SecureContext;
  /** Paths, sizes and modification times of the files, to detect changes. */
  readonly version: string;
}

interface VersionedFile {
  readonly path: string;
  readonly version: string;
}

async function statIfExists(path: string): Promise<VersionedFile | undefined> {
  const stats = await unlessMissing(stat(path), 'ENOTDIR');
  return stats && { path, version: `${path} ${stats.size} ${stats.mtimeMs}` };
}

async function filesIn(folder: string): Promise<readonly VersionedFile[]> {
  const all = (await unlessMissing(readdir(folder), 'ENOTDIR')) ?? [];
  const names = all.filter((name) => /\.(crt|cert|key)$/.test(name)).sort();
  const files = await Promise.all(names.map((name) => statIfExists(join(folder, name))));
  return files.filter((file) => file !== undefined);
}

export class Certificates {
  readonly #options: CertificatesOptions;
  readonly #known = new Map<string, CachedContext>();

  constructor(options: CertificatesOptions) {
    this.#options = options;
  }

  /**
   * Loads the certificates for a registry, given by its name in image names. Returns the same
   * object until a file changes. Errors: failed_precondition for invalid files.
   */
  async load(registry: string): Promise<SecureContext> {
    const folders = this.#options.certificateFolders.map((folder) => join(folder, registry));
    const registryFiles = (await Promise.all(folders.map(filesIn))).flat();
    const store = await this.#store();
    const version = [store, ...registryFiles].map((file) => file?.version ?? '').join('\n');
    const known = this.#known.get(registry);
    if (known?.version === version) return known.context;
    const fresh = { context: await contextOf(registry, registryFiles, store), version };
    this.#known.set(registry, fresh);
    return fresh.context;
  }

  /** The roots that the node trusts for any server, PEM. */
  async roots(): Promise<readonly string[]> {
    return rootsIn(await this.#store());
  }

  async #store(): Promise<VersionedFile | undefined> {
    const { authoritiesFile } = this.#options;
    for (const path of authoritiesFile === '' ? authoritiesFiles : [authoritiesFile]) {
      const file = await statIfExists(path);
      if (file !== undefined) return file;
    }
    return undefined;
  }
}

async function rootsIn(store: VersionedFile | undefined): Promise<readonly string[]> {
  return store === undefined ? rootCertificates : [await readFile(store.path, 'utf8')];
}

async function contextOf(
  registry: string,
  registryFiles: readonly VersionedFile[],
  store: VersionedFile | undefined,
): Promise<SecureContext> {
  const paths = registryFiles.map(({ path }) => path);
  const readAll = (ending: string): Promise<string[]> =>
    Promise.all(
      paths
        .filter((path) => path.endsWith(ending))
        .map(async (path) => decodeLoosely(await readFile(path))),
    );
  try {
    const [ca, cert, key] = await Promise.all([readAll('.crt'), readAll('.cert'), readAll('.key')]);
    if (cert.length !== key.length) throw new Error('each .cert needs its .key');
    return createSecureContext({
      ca: [...(await rootsIn(store)), ...ca],
      ...(cert.length === 0 && key.length === 0 ? {} : { cert, key }),
    });
  } catch (cause) {
    const where = paths.length === 0 ? (store?.path ?? 'the built-in store') : paths.join(', ');
    const message = `certificates for registry ${registry} cannot be used (${where}): ${explain(cause)}`;
    throw new ShoalError('failed_precondition', message, { cause });
  }
}
