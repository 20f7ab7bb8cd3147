/** Finds out whether one of a rule's keys has signed an image in a registry, or else why not. */
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { abortable, withEither } from '#lib/signal';
import { printable } from '#lib/text/printable';
import type { Covered, Verifier, VerifyOptions } from '#model/images/signatures';
import type { AdmittedImage } from '#proto/gen/swarm';
import { decodeCredentials, type RegistryAuth } from '../registry-client/credentials.ts';
import type { RegistryQueries } from '../registry-client/queries.ts';
import type { TaggedSource } from '../registry-client/registry.ts';
import { imageIdsOf, signaturesOf } from './find.ts';
import { isSignedBy } from './signature.ts';

/** A text is encoded as in the spec of a service. */
export type Login = RegistryAuth | string | undefined;

/** Less than a manager waits for the leader's answer. */
export const verifyDeadlineMs = 15_000;
/** A refusal may quote the registry. */
const reasonLengthMax = 400;
const loginAdvice = 'log in, and then use --with-registry-auth or pull the image again';

export interface VerifierDeps {
  readonly clock: Clock;
  readonly registries: Pick<RegistryQueries, 'withRepository'>;
}

export function refusal({ name, prefix }: Covered, reason: string): string {
  return `image ${name} is refused, because ${prefix} requires a signature: ${reason}`;
}

function whyUnsigned(image: Covered, digest: string, earlier: readonly AdmittedImage[]): string {
  const { repository, tag } = image;
  // Without these flags, cosign would publish the image's name in Sigstore's log.
  const flags = '--key KEY --use-signing-config=false --tlog-upload=false';
  const older = 'before cosign 2.6, omit --use-signing-config';
  const advice = `sign it with "cosign sign ${flags} ${repository}@${digest}" (${older})`;
  if (tag === undefined) return `it is not signed; ${advice}`;
  const before = earlier.findLast(
    (one) => one.repository === repository && one.tag === tag && one.digest !== digest,
  );
  return before === undefined
    ? `it is not signed, or the tag ${tag} has moved since it was signed; ${advice}`
    : `the tag ${tag} has moved from the signed ${before.digest} to an unsigned image; ${advice}`;
}

function whyUnknown(error: unknown): string {
  const text = printable(isShoalError(error) ? error.message : explain(error), reasonLengthMax);
  if (isShoalError(error, 'unauthenticated') || isShoalError(error, 'permission_denied')) {
    return `its registry withholds the signatures (${text}); ${loginAdvice}`;
  }
  const isAway = isShoalError(error, 'unavailable') || isShoalError(error, 'deadline_exceeded');
  return isAway ? `its registry is away, so the signature cannot be read (${text})` : text;
}

export class SignatureVerifier implements Verifier<Login> {
  readonly #deps: VerifierDeps;

  constructor(deps: VerifierDeps) {
    this.#deps = deps;
  }

  async verify(image: Covered, options: VerifyOptions<Login>): Promise<AdmittedImage> {
    const { login, stack, earlier } = options;
    const { clock, registries } = this.#deps;
    const late = new AbortController();
    const timer = clock.schedule(verifyDeadlineMs, () =>
      late.abort(new ShoalError('deadline_exceeded', `no answer in ${verifyDeadlineMs / 1_000}s`)),
    );
    const verdict = await withEither([options.signal, late.signal], async (signal) => {
      const advice = `the registry credentials cannot be read: ${loginAdvice}`;
      const auth = typeof login === 'string' ? decodeCredentials(login, advice) : login;
      const judge = (source: TaggedSource) => this.#judge(source, image, earlier, signal);
      return abortable(registries.withRepository(image.name, auth, stack, signal, judge), signal);
    })
      .catch((cause: unknown) => {
        options.signal.throwIfAborted();
        throw new ShoalError('failed_precondition', refusal(image, whyUnknown(cause)), { cause });
      })
      .finally(() => timer.cancel());
    if (typeof verdict !== 'string') return verdict;
    throw new ShoalError('permission_denied', refusal(image, verdict));
  }

  /** Returns the reason if no key has signed the image. */
  async #judge(
    source: TaggedSource,
    image: Covered,
    earlier: readonly AdmittedImage[],
    signal: AbortSignal,
  ): Promise<AdmittedImage | string> {
    const { repository, tag = '', keys } = image;
    const root = await unlessMissing(source.manifest(image.digest ?? tag, signal));
    if (root === undefined) return 'its registry does not have this image; push it and sign it';
    const { digest } = root;
    let isSigned = false;
    for await (const signature of signaturesOf(source, digest, signal)) {
      isSigned = true;
      const key = keys.find((one) => isSignedBy(signature, one));
      if (key === undefined) continue;
      return { repository, digest, key, tag, imageIds: await imageIdsOf(source, root, signal) };
    }
    return isSigned
      ? 'it is signed with another key; sign it with a key of that prefix'
      : whyUnsigned(image, digest, earlier);
  }
}
