/** Sends one build to the daemon and prints its output, for `build` and `stack deploy --build`. */
import type { IncomingMessage } from 'node:http';
import { linesOf } from '../../client.ts';
import type { Context } from '../../context.ts';
import { allRegistryHeaders } from '../stack/registry-auth.ts';
import { type BuildSource, buildSource } from './sources.ts';

export interface BuildOrder {
  /** The context: a directory, a URL, or `-` for the input. */
  readonly path: string;
  /** The path of the Dockerfile, or `-` for the input. */
  readonly file?: string | undefined;
  /** The text of the Dockerfile, instead of `file`. */
  readonly instructions?: string | undefined;
  readonly tags: readonly string[];
  readonly args: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
  /** In base64, by id. */
  readonly secrets: Readonly<Record<string, string>>;
  readonly target?: string | undefined;
  readonly platform?: string | undefined;
  readonly network?: string | undefined;
  /** Each is `NAME:ADDRESS`. */
  readonly extraHosts: readonly string[];
  readonly memoryBytes?: number | undefined;
  readonly shmBytes?: number | undefined;
  readonly ulimits?: readonly { Name: string; Soft: number; Hard: number }[];
  readonly usesCache: boolean;
  readonly pulls: boolean;
  readonly isQuiet: boolean;
}

interface MessageJson {
  readonly stream?: string;
  readonly status?: string;
  readonly id?: string;
  readonly error?: string;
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
  for (const tag of order.tags) query.append('t', tag);
  for (const host of order.extraHosts) query.append('extrahosts', host);
  return query;
}

/** Prints the output and returns the id of the image. */
async function follow(context: Context, answer: IncomingMessage, quiet: boolean): Promise<string> {
  let imageId = '';
  for await (const line of linesOf(answer)) {
    const { stream = '', status, id, error, aux }: MessageJson = JSON.parse(line);
    if (error !== undefined) throw new Error(error);
    if (aux !== undefined) imageId = aux.ID;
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
export async function sendBuild(context: Context, order: BuildOrder): Promise<string> {
  const source = await buildSource(context, order.path, order.file, order.instructions);
  const preamble = Buffer.from(
    JSON.stringify({ Secrets: order.secrets, Dockerfile: source.instructions }),
  );
  const query = queryOf(source, order);
  query.set('preamble', String(preamble.length));
  async function* body(): AsyncGenerator<Uint8Array> {
    yield preamble;
    yield* source.archive;
  }
  const headers = await allRegistryHeaders(context);
  const answer = await context
    .client()
    .open('POST', `/build?${query}`, { headers, stream: body() });
  return follow(context, answer, order.isQuiet);
}
