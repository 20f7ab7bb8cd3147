/**
 * Plugins in registries. A plugin has a manifest and layers like an image, but a config of its own
 * type.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { Clients } from '../../containerd-client/connection.ts';
import { verified } from '../../images/blob-files.ts';
import { BlobReader } from '../../images/content/blobs.ts';
import { ContentStore } from '../../images/content-store.ts';
import { shortDigest } from '../../images/pull.ts';
import { resolveEndpoint } from '../../images/registry-client/endpoint.ts';
import {
  type BlobDescriptor,
  type ManifestDocument,
  parseManifest,
} from '../../images/registry-client/manifest.ts';
import { openRepository } from '../../images/registry-client/mirrors.ts';
import {
  choosePlatform,
  type Platform,
  platformText,
} from '../../images/registry-client/platform.ts';
import { parseReference } from '../../images/registry-client/reference.ts';
import type { FetchedManifest, ImageSource } from '../../images/registry-client/registry.ts';
import { RepositorySession } from '../../images/registry-client/session.ts';
import type { RegistrySettings } from '../../images/registry-client/settings.ts';
import type { Fetch } from '../../images/registry-client/transport/http.ts';
import { uploadBlob, uploadManifest } from '../../images/registry-client/upload.ts';
import { retryUpload } from '../../images/registry-client/upload-retry.ts';
import { type PluginConfig, parseConfig } from '../config.ts';
import type { PluginRecord, Transfer } from '../types.ts';

export const configMediaType = 'application/vnd.docker.plugin.v1+json';
/** Docker Hub gives access to a plugin only for a scope with this class. */
const repositoryClass = 'plugin';

export interface RegistryAccess {
  readonly settings: Pick<RegistrySettings, 'insecure' | 'mirrors'>;
  readonly fetch: Fetch;
  readonly platform: Platform;
}

type Manifest = Extract<ManifestDocument, { kind: 'manifest' }>;

export interface FoundPlugin {
  readonly source: ImageSource;
  readonly manifest: FetchedManifest;
  readonly configBytes: Uint8Array;
  readonly config: PluginConfig;
  readonly layers: readonly BlobDescriptor[];
}

async function fetchManifest(
  { source, target, subject }: { source: ImageSource; target: string; subject: string },
  platform: Platform,
  signal: AbortSignal,
): Promise<{ readonly manifest: FetchedManifest; readonly document: Manifest }> {
  const what = `manifest of ${subject}`;
  const root = await source.manifest(target, signal);
  const outer = parseManifest(root.bytes, what);
  if (outer.kind === 'manifest') return { manifest: root, document: outer };
  const [chosen] = choosePlatform(outer.manifests, platform);
  if (chosen === undefined) {
    throw new ShoalError('not_found', `${subject} has no version for ${platformText(platform)}`);
  }
  const manifest = await source.manifest(chosen.digest, signal);
  const document = parseManifest(manifest.bytes, what);
  if (document.kind === 'manifest') return { manifest, document };
  throw new ShoalError('data_loss', `${what} is not usable: it has an index in an index`);
}

/** Fetches the manifest and the config, but no layer. */
export async function findRemote(
  remote: string,
  { settings, fetch, platform }: RegistryAccess,
  { auth, signal }: Pick<Transfer, 'auth' | 'signal'>,
): Promise<FoundPlugin> {
  const reference = parseReference(remote);
  const subject = `plugin ${remote}`;
  const access = { fetch, repositoryClass };
  const source = openRepository(reference, auth, settings, access);
  const wanted = { source, target: reference.digest || reference.tag, subject };
  const { manifest, document } = await fetchManifest(wanted, platform, signal);
  const { mediaType, digest } = document.config;
  if (mediaType !== configMediaType) {
    const why = /\bimage\./.test(mediaType)
      ? 'it is an image: use "docker image pull"'
      : `its config has the type "${printable(mediaType, 100)}"`;
    throw new ShoalError('invalid_argument', `${remote} is not a plugin: ${why}`);
  }
  const configBytes = await source.document(digest, signal);
  const config = parseConfig(configBytes, subject);
  return { source, manifest, configBytes, config, layers: document.layers };
}

/** Pushes a plugin under its name. The manifest goes last, so the tag names a complete plugin. */
export async function pushPlugin(
  { name, manifest }: PluginRecord,
  { auth, signal, onProgress }: Transfer,
  deps: RegistryAccess & { readonly clients: Clients; readonly clock: Clock },
): Promise<Pick<BlobDescriptor, 'digest' | 'size'>> {
  if (manifest === undefined) {
    const why = 'it was copied from Docker without its layers: upgrade or create it first';
    throw new ShoalError('failed_precondition', `plugin ${name} cannot be pushed: ${why}`);
  }
  const { clients, clock, fetch } = deps;
  const reference = parseReference(name);
  const endpoint = resolveEndpoint(reference.domain, deps.settings.insecure);
  const access = { fetch, repositoryClass };
  const session = new RepositorySession(reference, auth, endpoint, access, 'push');
  const retriesOf = (digest: string): Parameters<typeof retryUpload>[0] => {
    const onRetry = (status: string): void => onProgress({ id: shortDigest(digest), status });
    return { session, clock, signal, onRetry };
  };
  const bytes = await new ContentStore(clients).readDocument(manifest.digest);
  const { config, layers } = parseManifest(bytes, `manifest of plugin ${name}`) as Manifest;
  const blobs = new BlobReader(clients);
  for (const { digest, size } of [config, ...layers]) {
    const id = shortDigest(digest);
    async function* open(): AsyncGenerator<Uint8Array> {
      let current = 0;
      for await (const chunk of verified(digest, blobs.read(digest, 0, signal))) {
        yield chunk;
        current += chunk.length;
        onProgress({ id, status: 'Pushing', current, total: size });
      }
    }
    const outcome = await retryUpload(retriesOf(digest), () =>
      uploadBlob(session, { digest, size, mountFrom: undefined, open }, signal),
    );
    onProgress({ id, status: outcome === 'sent' ? 'Pushed' : 'Layer already exists' });
  }
  await retryUpload(retriesOf(manifest.digest), () =>
    uploadManifest(session, reference.tag, { ...manifest, bytes }, signal),
  );
  return { digest: manifest.digest, size: bytes.length };
}
