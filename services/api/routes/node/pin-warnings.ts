/**
 * Remembers doubts about digests that clients got from a node instead of a registry. The client
 * uses the digest to create a service next, and that answer can carry a warning, which the one with
 * the digest cannot.
 */
import type { ServiceSpec } from '#proto/gen/swarm';

/** Clients create the service at once, so there are never more digests than this in between. */
const digestsMax = 1_000;

export class PinWarnings {
  readonly #byDigest = new Map<string, readonly string[]>();

  set(digest: string, warnings: readonly string[]): void {
    this.#byDigest.delete(digest);
    if (warnings.length > 0) this.#byDigest.set(digest, warnings);
    const [oldest] = this.#byDigest.keys();
    if (this.#byDigest.size > digestsMax && oldest !== undefined) this.#byDigest.delete(oldest);
  }

  warningsOf(spec: ServiceSpec): readonly string[] {
    const [, digest = ''] = spec.task?.container?.image.split('@') ?? [];
    return this.#byDigest.get(digest) ?? [];
  }
}
