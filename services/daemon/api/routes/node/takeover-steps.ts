/** `/shoal/v1/takeover/steps/{step}`: runs a step of a takeover on any node. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { JsonLimits } from '#lib/text/nested-json';
import type { RunTakeoverStepResponse } from '#proto/gen/shoal';
import type { Backend } from '../../backend.ts';
import { type Answer, jsonLine, stream } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';

/** A request travels to its node in one message, which may have 1 MiB. */
const requestBytesMax = 1_000_000;
/** A request names each image, service or container of a node at most once. */
const requestLimits: JsonLimits = { valuesMax: 100_000, entriesMax: 20_000 };
/** The largest result is an inventory, with a few hundred bytes for each image and container. */
const resultBytesMax = 32 * 1024 * 1024;

/** This node needs no manager for its own steps, so a worker can run them. */
function stepsOf(backend: Backend, nodeId: string): NonNullable<Backend['takeoverSteps']> {
  if (nodeId !== '' && nodeId !== backend.swarm.membership().nodeId) return backend.agentOf(nodeId);
  if (backend.takeoverSteps !== undefined) return backend.takeoverSteps;
  throw new ShoalError('unimplemented', 'this daemon runs no steps of a takeover');
}

/** Yields lines with `progress`, and then one with `result` or `error`. */
async function* linesOf(responses: AsyncIterator<RunTakeoverStepResponse>): AsyncGenerator<string> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  try {
    for (let next = await responses.next(); next.done !== true; next = await responses.next()) {
      const { progress, result } = next.value;
      if (progress !== '') yield jsonLine({ progress });
      bytes += result.length;
      if (bytes > resultBytesMax) {
        throw new ShoalError('out_of_range', `the result has more than ${resultBytesMax} bytes`);
      }
      parts.push(result);
    }
    yield jsonLine({ result: JSON.parse(Buffer.concat(parts).toString()) });
  } catch (error) {
    if (!isShoalError(error)) throw error;
    yield jsonLine({ error: error.message, code: error.code });
  } finally {
    await responses.return?.();
  }
}

async function runStep({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = Buffer.from(JSON.stringify(await requiredJson(request, requestLimits)));
  if (body.length > requestBytesMax) {
    const message = `the request has ${body.length} bytes, ${requestBytesMax} are allowed`;
    throw new ShoalError('invalid_argument', message);
  }
  const call = stepsOf(backend, request.text('node')).runTakeoverStep(
    { step: request.param('step'), request: body },
    { signal: request.signal },
  );
  const responses = call[Symbol.asyncIterator]();
  // A refusal comes in place of the first response, and so gets its HTTP status.
  await responses.next();
  return stream(linesOf(responses));
}

export const takeoverStepRoutes: Routes = [
  route('POST', '/shoal/v1/takeover/steps/{step}', runStep, {
    role: 'admin',
    description: 'Runs a step of a takeover on one node, and streams its progress and result.',
  }),
];
