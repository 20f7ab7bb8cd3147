/** `/containers/{id}/logs`: the past and future output of a container. */

import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import type { LogLine, LogQuery } from '#machine/runtime/types';
import { hasReadableLog, noLogDriver, unreadableLogText } from '#model/logging/log-driver';
import type { Backend } from '../../backend.ts';
import { type Answer, stream } from '../../http/answer.ts';
import { multiplexedType, rawType } from '../../http/frames.ts';
import type { Chunk } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';
import { timeParam } from '../../http/times.ts';
import { type LogFormat, renderAttributes, renderRuns } from '../../logs/render.ts';
import type { RouteDeps } from '../deps.ts';
import { requireContainer } from './find.ts';

/** `all` and negative numbers mean all lines, as in Docker. */
export function tailOf(request: ApiRequest): number | undefined {
  const raw = request.text('tail');
  if (raw === '' || raw === 'all') return undefined;
  const lines = request.integer('tail') ?? -1;
  return lines < 0 ? undefined : lines;
}

export function logQueryOf(request: ApiRequest): LogQuery {
  const stdout = request.flag('stdout');
  const stderr = request.flag('stderr');
  if (!stdout && !stderr) {
    throw new ShoalError('invalid_argument', 'Bad parameters: you must choose at least one stream');
  }
  return {
    stdout,
    stderr,
    follow: request.flag('follow'),
    tail: tailOf(request),
    sinceMs: timeParam(request, 'since'),
    untilMs: timeParam(request, 'until'),
  };
}

async function* render(
  batches: AsyncIterable<readonly LogLine[]>,
  format: LogFormat,
  details: string,
): AsyncGenerator<Chunk> {
  for await (const lines of batches) {
    const runs = lines.map(({ stream, timestamp: time, data, moreLines = 0 }) => ({
      stream,
      time,
      data,
      moreLines,
    }));
    yield* renderRuns(runs, format, () => details);
  }
}

/**
 * Whether the log driver is `none`. The output of standalone containers is stored even then, for
 * clients that attach.
 */
function hasNoLog(backend: Backend, id: string): boolean {
  const logConfig = backend.agentStatus(id).standalone?.shown?.hostConfig.LogConfig;
  return isObject(logConfig) && logConfig.Type === noLogDriver;
}

export async function logs({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const query = logQueryOf(request);
  const container = await requireContainer(backend, request.param('id'));
  const { tty } = container.request;
  if (hasNoLog(backend, container.id)) {
    const words = `container ${container.name} keeps no log: its log driver is "${noLogDriver}"`;
    throw new ShoalError('unimplemented', words);
  }
  const { driver, options } = container.request.log ?? {};
  if (!hasReadableLog(driver, options)) throw new ShoalError('unimplemented', unreadableLogText);
  const format = {
    isFramed: !tty,
    hasTimestamps: request.flag('timestamps'),
    hasDetails: request.flag('details'),
  };
  const { containers } = backend;
  const attributes = format.hasDetails ? await containers.logAttributes(container.id) : {};
  const lines = containers.logs(container.id, { ...query, acceptsRuns: true }, request.signal);
  const chunks = render(lines, format, renderAttributes(attributes));
  return stream(chunks, tty ? rawType : multiplexedType);
}
