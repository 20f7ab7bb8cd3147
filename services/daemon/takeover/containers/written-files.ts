/** Finds files that containers have written outside their volumes. These stay behind in Docker. */
import { opendir } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type { Clock } from '#lib/clock';
import { hasCode, unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { readAtMost } from '#lib/read-at-most';
import { printable } from '#lib/text/printable';
import type { Client } from '#services/shared/client/client';
import type { Container } from './docker-json.ts';
import { differs, type Note } from './findings.ts';

/** For all containers of a node. `docker diff` compares all files of the image, which is slow. */
const searchMs = 3_000;
const searchesAtOnce = 4;
const examplesMax = 3;
const pathLengthMax = 120;
/** About 15,000 changes. */
const answerBytesMax = 1024 * 1024;
/** What programs create again, and what Docker itself puts into a container. */
const disposable =
  /^\/(tmp|run|dev|var\/(tmp|run|cache)|(usr\/)?sbin\/docker-init)(\/|$)|\/__pycache__(\/|$)/;

type IsLost = (path: string) => boolean;

function lossTestOf({ Mounts, HostConfig: host }: Container): IsLost {
  const mounted = [
    ...(Mounts ?? []).map((each) => each.Destination),
    ...Object.keys(host.Tmpfs ?? {}),
  ];
  return (path) =>
    !disposable.test(path) &&
    !mounted.some((target) => `${path}/`.startsWith(posix.join(target, '/')));
}

/** Searches the upper directory of overlayfs, which has only the changes. */
async function filesBelow(root: string, isLost: IsLost, signal: AbortSignal): Promise<string[]> {
  const [found, folders]: [string[], string[]] = [[], ['/']];
  for (const folder of folders) {
    const opening = opendir(root + folder);
    for await (const entry of (folder === '/' ? await opening : await unlessMissing(opening)) ??
      []) {
      signal.throwIfAborted();
      const path = posix.join(folder, entry.name);
      if (isLost(path)) (entry.isDirectory() ? folders : found).push(path);
      if (found.length > examplesMax) return found;
    }
  }
  return found;
}

/** Asks for `docker diff` on a connection of its own, which ends with the signal. */
async function changesOf(
  engine: Pick<Client, 'connect'>,
  id: string,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { path: `/containers/${id}/changes`, createConnection: engine.connect, signal };
    get(options, resolve).on('error', reject);
  });
  const bytes = await readAtMost(answer, answerBytesMax);
  if (answer.statusCode !== 200 || bytes === undefined) return undefined;
  const changes: readonly { Path: string }[] | null = JSON.parse(bytes.toString());
  const paths = (changes ?? []).map(({ Path }) => Path);
  const folders = new Set(paths.map((path) => posix.dirname(path)));
  return paths.filter((path) => !folders.has(path));
}

/** Returns some of the files; undefined if the search has not ended. */
async function writtenFiles(
  engine: Pick<Client, 'connect'>,
  container: Container,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const [upper, isLost] = [container.GraphDriver?.Data?.UpperDir, lossTestOf(container)];
  try {
    signal.throwIfAborted();
    const files = upper
      ? await unlessMissing(filesBelow(upper, isLost, signal), 'EACCES')
      : undefined;
    return files ?? (await changesOf(engine, container.Id, signal))?.filter(isLost);
  } catch (error) {
    if (signal.aborted || hasCode(error, 'ECONNRESET', 'ENAMETOOLONG')) return undefined;
    throw error;
  }
}

function notesOf(files: readonly string[] | undefined): Note[] {
  const remedy = 'See "docker diff". If they matter, copy them to a volume before the move.';
  if (files === undefined) {
    return [
      differs('files outside its volumes stay behind, and were not examined', remedy, 'unknown'),
    ];
  }
  if (files.length === 0) return [];
  const examples = files.slice(0, examplesMax).map((path) => printable(path, pathLengthMax));
  const list = `${examples.sort().join(', ')}${files.length > examplesMax ? ' and more' : ''}`;
  return [differs(`files outside its volumes stay behind: ${list}`, remedy, 'data')];
}

/** Returns the notes of each container by its id. Running containers are examined first. */
export async function writtenFileNotes(
  engine: Pick<Client, 'connect'>,
  containers: readonly Container[],
  clock: Clock,
): Promise<ReadonlyMap<string, Note[]>> {
  const late = new AbortController();
  const timer = clock.schedule(searchMs, () => late.abort());
  const limiter = new Limiter(searchesAtOnce);
  const ordered = containers.toSorted((a, b) => Number(b.State.Running) - Number(a.State.Running));
  try {
    const entries = ordered.map(async (container) => {
      const files = await limiter.run(() => writtenFiles(engine, container, late.signal));
      return [container.Id, notesOf(files)] as const;
    });
    return new Map(await Promise.all(entries));
  } finally {
    timer.cancel();
    late.abort();
  }
}
