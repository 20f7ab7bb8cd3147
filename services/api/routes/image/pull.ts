/**
 * Pulls an image and reports progress as JSON lines. An error before the first line is a plain HTTP
 * error. Later errors are lines, because the status has been sent.
 */
import { accessDenied } from '#agent/containerd/registry/auth/authorization';
import type { ImageInfo, PullProgress } from '#agent/containerd/types';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { Wakeup } from '#lib/signal';
import { parseImageReference } from '#proto/model/image-reference';
import { fullImageName, shortImageName } from '../../convert/image.ts';
import { type Answer, jsonLine, stream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { progressPeriodMs } from '../../limits.ts';
import type { RouteDeps } from '../deps.ts';
import { registryAuth } from '../registry-auth.ts';
import { findImage } from './find-image.ts';

/** Holds the newest progress of each layer until the client reads it. */
class ProgressBuffer {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, PullProgress>();
  readonly #shown = new Map<string, { status: string; atMs: number }>();
  readonly wakeup = new Wakeup();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  post(progress: PullProgress): void {
    const shown = this.#shown.get(progress.id);
    const nowMs = this.#clock.monotonic();
    const shownRecently =
      shown?.status === progress.status && nowMs - shown.atMs < progressPeriodMs;
    if (shownRecently && progress.current !== progress.total) return;
    this.#shown.set(progress.id, { status: progress.status, atMs: nowMs });
    this.#waiting.set(progress.id, progress);
    this.wakeup.signal();
  }

  /** Whether there is progress that the client has not read. */
  get pending(): boolean {
    return this.#waiting.size > 0;
  }

  take(): readonly PullProgress[] {
    const taken = [...this.#waiting.values()];
    this.#waiting.clear();
    return taken;
  }
}

function progressLine({ id, status, current, total }: PullProgress): string {
  const detail = {
    ...(current === undefined ? {} : { current }),
    ...(total === undefined ? {} : { total }),
  };
  return jsonLine({ status, progressDetail: detail, id });
}

/** An error after the status has been sent. */
export function errorLine(message: string): string {
  return jsonLine({ errorDetail: { message }, error: message });
}

type Outcome = { readonly image: ImageInfo } | { readonly error: unknown };

interface ActivePull {
  readonly name: string;
  readonly progress: ProgressBuffer;
  readonly before: ImageInfo | undefined;
  /** Never rejects. */
  readonly done: Promise<Outcome>;
  outcome: Outcome | undefined;
}

async function* progressLines(active: ActivePull, signal: AbortSignal): AsyncGenerator<string> {
  const reference = parseImageReference(active.name);
  const id = reference.tag ?? reference.digest ?? '';
  yield jsonLine({ status: `Pulling from ${reference.path}`, id });
  for (;;) {
    for (const progress of active.progress.take()) yield progressLine(progress);
    if (active.outcome !== undefined && !active.progress.pending) break;
    await active.progress.wakeup.wait(signal);
    if (signal.aborted) return;
  }
  const outcome = active.outcome;
  if ('error' in outcome) {
    const { error } = outcome;
    const message = isShoalError(error) ? error.message : explain(error);
    yield errorLine(message);
    return;
  }
  const { digest } = outcome.image;
  if (digest !== '') yield jsonLine({ status: `Digest: ${digest}` });
  const same = active.before?.configDigest === outcome.image.configDigest;
  const what = same ? 'Image is up to date' : 'Downloaded newer image';
  yield jsonLine({ status: `Status: ${what} for ${shortImageName(active.name)}` });
}

function settle(active: ActivePull, outcome: Outcome): Outcome {
  active.outcome = outcome;
  active.progress.wakeup.signal();
  return outcome;
}

function startPull(
  { backend, clock, events }: RouteDeps,
  request: ApiRequest,
  name: string,
  before: ImageInfo | undefined,
): ActivePull {
  const buffer = new ProgressBuffer(clock);
  const { signal } = request;
  const platform = request.text('platform');
  const pulling = backend.runtime.images.pull(
    name,
    registryAuth(request),
    signal,
    (progress) => buffer.post(progress),
    platform === '' ? {} : { platform },
  );
  const active: ActivePull = {
    name,
    progress: buffer,
    before,
    outcome: undefined,
    done: pulling.then(
      (image) => {
        const id = shortImageName(name);
        events.emit({
          type: 'image',
          action: 'pull',
          id,
          attributes: { name: id },
          scope: 'local',
        });
        return settle(active, { image });
      },
      (error: unknown) => settle(active, { error }),
    ),
  };
  return active;
}

/**
 * Converts a registry's refusal to a 404 with the text of Docker's engine. A 401 would make the
 * docker client ask for a password on the terminal.
 */
function withoutChallenge(error: unknown, name: string): unknown {
  if (!isShoalError(error, 'unauthenticated') && !isShoalError(error, 'permission_denied')) {
    return error;
  }
  const start = error.message.startsWith(accessDenied)
    ? ''
    : `${accessDenied} for ${shortImageName(name)}, repository does not exist or may require 'docker login': `;
  return new ShoalError('not_found', `${start}${error.message}`, { cause: error });
}

export async function pull(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const image = request.text('fromImage');
  if (image === '') {
    throw new ShoalError(
      'unimplemented',
      'importing an image from a plain file system is not available: use "docker load" with an ' +
        'archive made by "docker save", or pull with fromImage',
    );
  }
  const name = fullImageName(image, request.text('tag'));
  const before = await findImage(deps.backend, name);
  const active = startPull(deps, request, name, before);
  // Until there is progress, an error can still be sent with its own HTTP status.
  await Promise.race([active.done, active.progress.wakeup.wait(request.signal)]);
  if (!active.progress.pending && active.outcome !== undefined && 'error' in active.outcome) {
    const error = withoutChallenge(active.outcome.error, name);
    throw isShoalError(error) || request.signal.aborted
      ? error
      : new ShoalError('internal', `pulling ${shortImageName(name)} failed: ${explain(error)}`, {
          cause: error,
        });
  }
  return stream(progressLines(active, request.signal));
}
