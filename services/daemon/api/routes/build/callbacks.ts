/** The named contexts and ssh agents of `shoal build`, which it sends when the build asks for them. */

import { once } from 'node:events';
import { ShoalError } from '#lib/errors';
import { countSpentBuffer } from '#lib/memory/collector';
import { abortable } from '#lib/signal';
import { Callbacks, type Question } from '#machine/builds/callbacks';
import type { BuildClient, NamedContext } from '#machine/builds/types';
import { type Answer, empty } from '../../http/answer.ts';
import { streamOf } from '../../http/raw-connection.ts';
import type { ApiRequest } from '../../http/request.ts';
import { connectionAnswer } from '../container/streams.ts';
import { type BuildCallbacks, type RouteDeps, type Routes, route } from '../deps.ts';
import { withUpload } from '../upload.ts';

/** The client of one build. */
export interface Asking {
  readonly callbacks: BuildCallbacks;
  readonly send: (question: Question) => void;
  /** Aborts when the client goes away. */
  readonly signal: AbortSignal;
  readonly ended: AbortSignal;
}

export function buildCallbacks(deps: Pick<RouteDeps, 'clock' | 'random'>): BuildCallbacks {
  return { contexts: new Callbacks('context', deps), agents: new Callbacks('ssh', deps) };
}

async function* askForArchive(name: string, asking: Asking): AsyncGenerator<Uint8Array> {
  const { chunks, done } = await asking.callbacks.contexts.ask(name, asking.send, asking.signal);
  // The reader may stop at the end of the archive, without ending this generator.
  asking.ended.addEventListener('abort', done, { once: true });
  for await (const chunk of chunks) {
    countSpentBuffer(chunk);
    yield chunk;
  }
  done();
}

/** `value` is `client`, `docker-image://NAME` or a URL. */
export function namedContextOf(name: string, value: string, asking: Asking): NamedContext {
  if (value === 'client') return { kind: 'archive', archive: askForArchive(name, asking) };
  const reference = /^docker-image:\/\/(.*)$/s.exec(value)?.[1];
  if (reference === '') throw new ShoalError('invalid_argument', `context ${name} names no image`);
  return reference === undefined ? { kind: 'remote', url: value } : { kind: 'image', reference };
}

export function agentsOf(ids: readonly string[], asking: Asking): BuildClient['agent'] {
  const { callbacks, send, ended } = asking;
  return async (id) => (ids.includes(id) ? () => callbacks.agents.ask(id, send, ended) : undefined);
}

function takeContext({ callbacks }: RouteDeps, request: ApiRequest): Promise<Answer> {
  return withUpload(request, async (chunks) => {
    const read = Promise.withResolvers<void>();
    callbacks.contexts.answer(request.param('ticket'), { chunks, done: () => read.resolve() });
    await abortable(read.promise, request.signal);
    return empty(204);
  });
}

function takeAgent({ callbacks }: RouteDeps, request: ApiRequest): Answer {
  return connectionAnswer('application/octet-stream', (connection) => {
    const agent = streamOf(connection);
    callbacks.agents.answer(request.param('ticket'), agent);
    return once(agent, 'close');
  });
}

export const callbackRoutes: Routes = [
  route('POST', '/shoal/v1/build/contexts/{ticket}', takeContext, {
    role: 'admin',
    description: 'Uploads a named context that a running build has asked for.',
  }),
  route('POST', '/shoal/v1/build/agents/{ticket}', takeAgent, {
    role: 'admin',
    upgradable: true,
    description: 'Connects an ssh agent that a running build has asked for.',
  }),
];
