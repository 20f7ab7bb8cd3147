/**
 * Remembers doubts about digests that clients got from a node instead of a registry. The client
 * uses the digest to create a service next, and that answer can carry a warning, which the one with
 * the digest cannot.
 */

import { RecentMap } from '#lib/collections';
import type { ServiceSpec } from '#proto/gen/swarm';

/** Clients create the service at once, so there are never more digests than this in between. */
const digestsMax = 1_000;

export class PinWarnings {
  readonly #byDigest = new RecentMap<string, readonly string[]>(digestsMax);

  set(digest: string, warnings: readonly string[]): void {
    if (warnings.length > 0) this.#byDigest.set(digest, warnings);
    else this.#byDigest.delete(digest);
  }

  warningsOf(spec: ServiceSpec): readonly string[] {
    const [, digest = ''] = spec.task?.container?.image.split('@') ?? [];
    return this.#byDigest.get(digest) ?? [];
  }
}
