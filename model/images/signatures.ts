/** Which images need a signature, by which keys, and which digests the leader has admitted. */
import { unlessInvalid } from '#lib/errors';
import { AdmittedImage, type Cluster, MountType, type TaskSpec } from '#proto/gen/swarm';
import { type ImageReference, parseImageReference } from '../base/image-reference.ts';
import { forStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { readRules, registryKey, type SignatureRules } from '../settings/types/signatures.ts';
import { StoredKind } from '../stored/stored-kind.ts';

export const noRules: SignatureRules = new Map();

/** The key is `REPOSITORY@DIGEST`. */
export const admittedImages = new StoredKind('shoal.admitted-image', AdmittedImage);

/** An image that needs a signature. */
export interface Covered {
  /** As the user wrote it. */
  readonly name: string;
  readonly repository: string;
  readonly tag: string | undefined;
  readonly digest: string | undefined;
  readonly prefix: string;
  /** A signature by one of them is enough. */
  readonly keys: readonly string[];
}

export function rulesLabelOf(cluster: Cluster | undefined): string {
  return cluster?.spec?.annotations?.labels[settings.requireSignature.name] ?? '';
}

const storedRules = forStored((cluster: Cluster) => readRules(rulesLabelOf(cluster)));

export function rulesOf(cluster: Cluster | undefined): SignatureRules {
  return storedRules(cluster) ?? noRules;
}

export function rulesIn(view: { readonly cluster: { all(): readonly Cluster[] } }): SignatureRules {
  return rulesOf(view.cluster.all()[0]);
}

/** One spelling for all that reach the same repository. */
function repositoryKey({ domain, path }: ImageReference): string {
  const registry = registryKey(domain);
  const isOfficial = registry === 'docker.io' && !path.includes('/');
  return `${registry}/${isOfficial ? 'library/' : ''}${path}`;
}

/**
 * Finds the rule with the longest prefix. A prefix ends between two segments of the path.
 * `docker.io/nginx` also stands for `docker.io/library/nginx`, as it does in the name of an image.
 */
export function coverOf(rules: SignatureRules, name: string): Covered | undefined {
  const reference = rules.size === 0 ? undefined : unlessInvalid(() => parseImageReference(name));
  if (reference === undefined) return undefined;
  const repository = repositoryKey(reference);
  const { digest, tag = digest === undefined ? 'latest' : undefined } = reference;
  const segments = repository.split('/');
  for (; segments.length > 0; segments.pop()) {
    const full = segments.join('/');
    for (const prefix of [full, full.replace(/^docker\.io\/library\/(?=[^/]+$)/, 'docker.io/')]) {
      const keys = rules.get(prefix);
      if (keys !== undefined) return { name, repository, tag, digest, prefix, keys };
    }
  }
  return undefined;
}

/** The image of the container, and those that it mounts. */
export function imagesOf(task: TaskSpec | undefined): string[] {
  if (task?.container === undefined) return [];
  const { image, mounts } = task.container;
  return [image, ...mounts.flatMap(({ type, source }) => (type === MountType.IMAGE ? source : []))];
}

export function coveredImagesOf(rules: SignatureRules, task: TaskSpec | undefined): Covered[] {
  return imagesOf(task).flatMap((name) => coverOf(rules, name) ?? []);
}

export function counts(admitted: AdmittedImage, { repository, keys }: Covered): boolean {
  return admitted.repository === repository && keys.includes(admitted.key);
}

export function isAdmitted(
  view: Parameters<typeof admittedImages.get>[0],
  image: Covered,
): boolean {
  const admitted = admittedImages.get(view, `${image.repository}@${image.digest}`);
  return admitted !== undefined && counts(admitted, image);
}

/** Whether an image on a node has the content that was signed. */
export function isImageOf(
  admitted: AdmittedImage,
  image: { readonly digest: string; readonly id: string },
): boolean {
  return admitted.digest === image.digest || admitted.imageIds.includes(image.id);
}

/** What a verifier needs besides the image. */
export interface VerifyOptions<Login> {
  readonly login: Login;
  /** For a service: its stack, or ''. It decides whether a credential helper may be asked. */
  readonly stack: string | undefined;
  /** Oldest first. They tell whether a tag has moved. */
  readonly earlier: readonly AdmittedImage[];
  readonly signal: AbortSignal;
}

export interface Verifier<Login> {
  /**
   * Verifies the digest of the image or, without one, the digest that its tag has in the registry.
   * Errors: permission_denied if no key has signed it, failed_precondition if that is unknown.
   */
  verify(image: Covered, options: VerifyOptions<Login>): Promise<AdmittedImage>;
}
