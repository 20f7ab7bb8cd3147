/** Sends one build to the daemon and prints its output, for `build` and `stack deploy --build`. */

import type { IncomingMessage } from 'node:http';
import type { ProgressJson, QuestionJson } from '#services/shared/api-types/node';
import { linesOf } from '#services/shared/client/api';
import { allRegistryHeaders } from '#services/shared/client/registry-auth';
import type { BuildSettings } from '#services/shared/compose/build/settings';
import type { SenderContext } from './context.ts';
import { Extras } from './extras.ts';
import { type BuildSource, buildSource } from './sources.ts';

/** Unlike in a Compose file, `path` and `file` may be relative, or `-` for the input. */
export interface BuildOrder extends Omit<BuildSettings, 'ulimits'> {
  readonly tags: readonly string[];
  readonly memoryBytes?: number | undefined;
  readonly ulimits?: BuildSettings['ulimits'];
  readonly isQuiet: boolean;
  /** The swarm removes the image once no deployment needs it. */
  readonly isForDeployment?: boolean;
}

interface MessageJson extends ProgressJson {
  readonly question?: QuestionJson;
  readonly aux?: { readonly ID: string };
}

const red = '\x1b[91m';
const plain = '\x1b[0m';

function queryOf(source: BuildSource, order: BuildOrder): URLSearchParams {
  const query = new URLSearchParams({
    dockerfile: source.dockerfile ?? '',
    remote: source.remote ?? '',
    target: order.target ?? '',
    platform: order.platform ?? '',
    networkmode: order.network ?? '',
    buildargs: JSON.stringify(order.args),
    labels: JSON.stringify(order.labels),
    memory: String(order.memoryBytes ?? ''),
    shmsize: String(order.shmBytes ?? ''),
    nocache: String(!order.usesCache),
    pull: String(order.pulls),
    q: String(order.isQuiet),
  });
  if (order.ulimits !== undefined) query.set('ulimits', JSON.stringify(order.ulimits));
  if (order.isForDeployment) query.set('deployment', '1');
  for (const tag of order.tags) query.append('t', tag);
  for (const host of order.extraHosts) query.append('extrahosts', host);
  return query;
}

/** Prints the output and returns the id of the image. */
async function follow(
  context: SenderContext,
  answer: IncomingMessage,
  extras: Extras,
  quiet: boolean,
): Promise<string> {
  let imageId = '';
  for await (const line of linesOf(answer)) {
    const { stream = '', status, id, error, aux, question }: MessageJson = JSON.parse(line);
    if (error !== undefined) throw new Error(error);
    // Closing the answer ends the build.
    if (question !== undefined)
      extras.answer(question).catch((cause: Error) => answer.destroy(cause));
    else if (aux !== undefined) imageId = aux.ID;
    else if (quiet && stream.startsWith('sha256:')) imageId = stream.trim();
    else if (quiet) context.note(stream);
    else if (status !== undefined) context.print(`${id ? `${id}: ` : ''}${status}\n`);
    else if (stream.startsWith(red)) context.note(stream.slice(red.length, -plain.length));
    else context.print(stream);
  }
  if (imageId === '') throw new Error('the daemon stopped before the end of the build');
  return imageId;
}

/** Returns the id of the image. */
export async function sendBuild(context: SenderContext, order: BuildOrder): Promise<string> {
  const source = await buildSource(context, order.path, order.file, order.instructions);
  const { contexts, ssh, uncachedStages } = order;
  const extras = await Extras.read(context, contexts, ssh);
  const own = {
    Secrets: order.secrets,
    Dockerfile: source.instructions,
    UncachedStages: uncachedStages,
  };
  const preamble = Buffer.from(JSON.stringify({ ...own, ...extras.preamble }));
  const query = queryOf(source, order);
  query.set('preamble', String(preamble.length));
  async function* body(): AsyncGenerator<Uint8Array> {
    yield preamble;
    yield* source.archive;
  }
  const headers = await allRegistryHeaders(context);
  // A Docker Engine would ignore the newer fields, and build another image. It lacks the second route.
  const isClassic = extras.isEmpty && uncachedStages.length === 0;
  const route = isClassic ? '/build' : '/shoal/v1/build';
  try {
    const answer = await context.client().open('POST', `${route}?${query}`, {
      headers,
      stream: body(),
      ...(context.journal && { signal: context.journal.cancelled }),
    });
    return await follow(context, answer, extras, order.isQuiet);
  } catch (error) {
    context.journal?.cancelled.throwIfAborted();
    throw error;
  } finally {
    extras.close();
  }
}
