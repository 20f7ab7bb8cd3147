/**
 * Reads the signatures of a digest from its repository, in both formats that cosign writes. Nothing
 * here is verified, except that each signature claims to be about that digest.
 */
import { unlessMissing } from '#lib/errors';
import {
  asList,
  asObject,
  asText,
  type BlobDescriptor,
  parseJson,
  parseManifest,
} from '../registry-client/manifest.ts';
import type { FetchedManifest, TaggedSource } from '../registry-client/registry.ts';

export type Signature =
  /** cosign 3: a Sigstore bundle that refers to the image. */
  | { readonly kind: 'bundle'; readonly bytes: Uint8Array }
  /** cosign 1 and 2: a layer under the tag `sha256-HEX.sig`. */
  | { readonly kind: 'payload'; readonly bytes: Uint8Array; readonly signature: string };

/** Other bundles are attestations, such as a scanner's report. They do not approve the image. */
export const signatureType = 'https://sigstore.dev/cosign/sign/v1';
const bundleType = 'application/vnd.dev.sigstore.bundle';
const signatureAnnotation = 'dev.cosignproject.cosign/signature';
/** Of each list in a registry. An image has a few platforms, signatures and attestations. */
const entriesMax = 64;
/** A signature has a few kilobytes. An attestation can be too large to read. */
const signatureBytesMax = 256 * 1024;

type Source = Pick<TaggedSource, 'manifest' | 'document' | 'referrers'>;

function partsOf(manifest: FetchedManifest | undefined): readonly BlobDescriptor[] {
  if (manifest === undefined) return [];
  const document = parseManifest(manifest.bytes, `manifest ${manifest.digest}`);
  return (document.kind === 'index' ? document.manifests : document.layers).slice(-entriesMax);
}

function isBundleFor(bytes: Uint8Array, digest: string): boolean {
  const { payload } = asObject(parseJson(bytes, 'a signature').dsseEnvelope);
  if (payload === undefined) return false;
  const statement = parseJson(Buffer.from(asText(payload), 'base64'), 'a signature');
  const subjects = asList(statement.subject).map((one) => asObject(asObject(one).digest).sha256);
  return statement.predicateType === signatureType && subjects.includes(digest.split(':')[1]);
}

function isPayloadFor(bytes: Uint8Array, digest: string): boolean {
  const { image } = asObject(parseJson(bytes, 'a signature').critical);
  return asObject(image)['docker-manifest-digest'] === digest;
}

/** Throws at the end if a place could not be read: a mirror may have the signature in a later one. */
export async function* signaturesOf(
  source: Source,
  digest: string,
  signal: AbortSignal,
): AsyncGenerator<Signature> {
  const failures: unknown[] = [];
  const list = (reading: Promise<FetchedManifest>): Promise<readonly BlobDescriptor[]> =>
    unlessMissing(reading).then(partsOf, (error: unknown) => {
      signal.throwIfAborted();
      failures.push(error);
      return [];
    });
  const tag = digest.replace(':', '-');
  // Registries without the referrers API keep the same list under a tag.
  const listed = await list(source.referrers(digest, signal));
  for (const referrer of listed.length > 0 ? listed : await list(source.manifest(tag, signal))) {
    const [layer] = await list(source.manifest(referrer.digest, signal));
    if (layer?.mediaType.startsWith(bundleType) !== true) continue;
    const type = referrer.annotations['dev.sigstore.bundle.predicateType'] ?? signatureType;
    if (type !== signatureType || layer.size > signatureBytesMax) continue;
    const bytes = await source.document(layer.digest, signal);
    if (isBundleFor(bytes, digest)) yield { kind: 'bundle', bytes };
  }
  for (const layer of await list(source.manifest(`${tag}.sig`, signal))) {
    const signature = layer.annotations[signatureAnnotation];
    if (signature === undefined) continue;
    const bytes = await source.document(layer.digest, signal);
    if (isPayloadFor(bytes, digest)) yield { kind: 'payload', bytes, signature };
  }
  if (failures.length > 0) throw failures[0];
}

/** The ids of the images of all platforms. A registry may lack some platforms of an index. */
export async function imageIdsOf(
  source: Source,
  root: FetchedManifest,
  signal: AbortSignal,
): Promise<string[]> {
  const idOf = (manifest: FetchedManifest | undefined): string[] => {
    const document = manifest && parseManifest(manifest.bytes, `manifest ${manifest.digest}`);
    return document?.kind === 'manifest' ? [document.config.digest] : [];
  };
  const own = idOf(root);
  if (own.length > 0) return own;
  const platforms = partsOf(root).filter(({ platform }) => platform?.os !== 'unknown');
  const reads = platforms.map(({ digest }) => unlessMissing(source.manifest(digest, signal)));
  return (await Promise.all(reads)).flatMap(idOf);
}
