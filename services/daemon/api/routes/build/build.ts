/**
 * `/build`: Docker's classic build API. An error before the first output is a plain HTTP error.
 * Later errors are lines, because the status has been sent.
 */
import { PassThrough } from 'node:stream';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { shortIdLength } from '#machine/builds/buildah/output';
import { classicTexts } from '#machine/builds/classic-text';
import type { BuildEvent, Report } from '#machine/builds/types';
import { shortImageName } from '../../convert/image.ts';
import { type Answer, jsonLine, jsonType } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { emitBuilt } from '../image/events.ts';
import { withUpload } from '../upload.ts';
import { buildKitRoutes } from './buildkit.ts';
import { pruneCache } from './cache.ts';
import { type Asking, callbackRoutes } from './callbacks.ts';
import { buildRequestOf } from './request.ts';

/** A quiet build shows its output only if it fails, and then this much of the end. */
const heldLengthMax = 256 * 1024;

function linesOf(event: BuildEvent): readonly string[] {
  if (event.kind === 'pull') return [jsonLine({ ...event.progress, progressDetail: {} })];
  return classicTexts(event).map((text) =>
    jsonLine({ stream: event.kind === 'stderr' ? `\x1b[91m${text}\x1b[0m` : text }),
  );
}

function failureLine(error: unknown): string {
  const message = isShoalError(error) ? error.message : explain(error);
  const code = isShoalError(error) ? error.details.exitCode : undefined;
  const errorDetail = { ...(code === undefined ? {} : { code: Number(code) }), message };
  return jsonLine({ errorDetail, error: message });
}

/** Returns the last lines of the answer. */
function run(
  deps: RouteDeps,
  request: ApiRequest,
  asking: Asking,
  report: Report,
): Promise<readonly string[]> {
  return withUpload(request, async (upload) => {
    const wanted = await buildRequestOf(request, upload, asking);
    const id = await deps.backend.builds.build(wanted, report, request.signal);
    const names = wanted.tags.map(shortImageName);
    emitBuilt(deps, id, wanted.tags);
    if (request.flag('q')) return [jsonLine({ stream: `${id}\n` })];
    const messages = [
      { aux: { ID: id } },
      { stream: `Successfully built ${id.replace('sha256:', '').slice(0, shortIdLength)}\n` },
      ...names.map((name) => ({ stream: `Successfully tagged ${name}\n` })),
    ];
    return messages.map(jsonLine);
  });
}

async function build(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  // Each line is a chunk of its own: some clients parse a chunk as one message.
  const lines = new PassThrough({ objectMode: true });
  // A client that goes away destroys the stream, and the signal ends the build.
  lines.on('error', () => undefined);
  const started = Promise.withResolvers<void>();
  const isQuiet = request.flag('q');
  let held = '';
  const ended = new AbortController();
  const send: Asking['send'] = (question) => {
    started.resolve();
    lines.write(jsonLine({ question }));
  };
  const asking = { callbacks: deps.callbacks, send, ended: ended.signal, signal: request.signal };
  const done = run(deps, request, asking, async (event) => {
    const shown = linesOf(event);
    if (shown.length > 0) started.resolve();
    if (isQuiet) {
      held = (held + classicTexts(event).join('')).slice(-heldLengthMax);
      return;
    }
    for (const line of shown) {
      const written = new Promise((resolve) => lines.write(line, resolve));
      await abortable(written, request.signal).catch(() => undefined);
    }
  }).finally(() => ended.abort(new ShoalError('cancelled', 'the build has ended')));
  await Promise.race([started.promise, done]);
  void done
    .catch((error: unknown) => [...(held ? [jsonLine({ stream: held })] : []), failureLine(error)])
    .then((last) => {
      for (const line of last) lines.write(line);
      lines.end();
    });
  const ifStopped = failureLine('the daemon stopped before the end of the build');
  return { kind: 'stream', contentType: jsonType, chunks: lines, ifStopped };
}

export const buildRoutes: Routes = [
  route('POST', '/build', build, { role: 'admin' }),
  route('POST', '/build/prune', pruneCache, { role: 'admin' }),
  // The same, for requests that a Docker Engine must refuse instead of ignoring a part.
  route('POST', '/shoal/v1/build', build, {
    role: 'admin',
    description: 'Builds an image like `POST /build`, with the options that only Shoal has.',
  }),
  ...callbackRoutes,
  ...buildKitRoutes,
];
