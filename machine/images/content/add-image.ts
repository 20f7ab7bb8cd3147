/** Makes an image of a manifest or index whose parts are all in the content store. */
import { ShoalError } from '#lib/errors';
import { ContentStore } from '../content-store.ts';
import { targetOf } from '../image-store.ts';
import type { ImportDeps } from '../import.ts';
import { manifestLabels } from '../layers.ts';
import type { LeasedClients } from '../lease.ts';
import { parseImageConfig } from '../registry-client/image-config.ts';
import { type ManifestDocument, parseManifest } from '../registry-client/manifest.ts';
import { choosePlatform, platformText } from '../registry-client/platform.ts';
import { unpackLayers } from '../unpack.ts';
import { mediaTypeOf, partsOf } from './documents.ts';

type Manifest = Extract<ManifestDocument, { kind: 'manifest' }>;

/** Returns the digests of all blobs that the image now keeps. */
export async function addImage(
  { name, digest }: { readonly name: string; readonly digest: string },
  clients: LeasedClients,
  deps: ImportDeps,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const content = new ContentStore(clients);
  const bytes = await content.readDocument(digest);
  const root = parseManifest(bytes, `manifest ${digest}`);
  const manifests = await linkParts(content, digest, root);
  const [own] =
    root.kind === 'index' ? choosePlatform(root.manifests, deps.platform) : [{ digest }];
  const manifest = manifests.get(own?.digest ?? '');
  if (manifest === undefined) {
    const message = `index ${digest} has no image for ${platformText(deps.platform)}`;
    throw new ShoalError('data_loss', `${message}: push the image of one platform instead`);
  }
  const { config, layers } = manifest;
  const what = `configuration ${config.digest}`;
  const { diffIds } = parseImageConfig(await content.readDocument(config.digest), what);
  await unpackLayers(clients, deps, { layers, diffIds, configDigest: config.digest, signal });
  const target = targetOf(mediaTypeOf(bytes), digest, bytes.length);
  await deps.store.put(name || config.digest, target, 'import');
  const parts = [root, ...manifests.values()].flatMap(partsOf);
  return new Set([digest, ...parts.map((part) => part.digest)]);
}

/** Tells the garbage collector what each document refers to. Returns the manifests by digest. */
async function linkParts(
  content: ContentStore,
  digest: string,
  root: ManifestDocument,
): Promise<ReadonlyMap<string, Manifest>> {
  const manifests = new Map<string, Manifest>();
  const digests = root.kind === 'index' ? root.manifests.map((part) => part.digest) : [digest];
  for (const part of digests) {
    const manifest = parseManifest(await content.readDocument(part), `manifest ${part}`);
    if (manifest.kind === 'index')
      throw new ShoalError('data_loss', `${part}: an index in an index`);
    await content.addLabels(part, manifestLabels(manifest.config, manifest.layers));
    if (part !== digest) {
      await content.addLabels(digest, { [`containerd.io/gc.ref.content.m.${part}`]: part });
    }
    manifests.set(part, manifest);
  }
  return manifests;
}
