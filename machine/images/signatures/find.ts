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
import type { Signature } from './signature.ts';

/** Other bundles are attestations, such as a scanner's report. They do not approve the image. */
export const signatureType = 'https://sigstore.dev/cosign/sign/v1';
const statementType = 'application/vnd.in-toto+json';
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

/** Reads a Sigstore bundle, the format of cosign 3. Undefined if it does not approve the digest. */
export function signatureInBundle(bundle: Uint8Array, digest: string): Signature | undefined {
  const envelope = asObject(parseJson(bundle, 'a signature').dsseEnvelope);
  if (envelope.payloadType !== statementType) return undefined;
  const payload = Buffer.from(asText(envelope.payload), 'base64');
  const statement = parseJson(payload, 'a signature');
  if (statement.predicateType !== signatureType) return undefined;
  const subjects = asList(statement.subject).map((one) => asObject(asObject(one).digest).sha256);
  if (!subjects.includes(digest.split(':')[1])) return undefined;
  // A DSSE envelope signs this header with its payload. In a bundle it has exactly one signature.
  const header = `DSSEv1 ${statementType.length} ${statementType} ${payload.length} `;
  const signature = asText(asObject(asList(envelope.signatures)[0]).sig);
  return { bytes: Buffer.concat([Buffer.from(header), payload]), signature };
}

/** For a layer under the tag `sha256-HEX.sig`, the format of cosign 1 and 2. */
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
    const signature = signatureInBundle(await source.document(layer.digest, signal), digest);
    if (signature !== undefined) yield signature;
  }
  for (const layer of await list(source.manifest(`${tag}.sig`, signal))) {
    const signature = layer.annotations[signatureAnnotation];
    if (signature === undefined) continue;
    const bytes = await source.document(layer.digest, signal);
    if (isPayloadFor(bytes, digest)) yield { bytes, signature };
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
