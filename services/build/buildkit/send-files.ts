/** Sends the files of a result to the client: `--output type=local` and `--output type=tar`. */
import type { BigIntStats } from 'node:fs';
import { constants, createReadStream } from 'node:fs';
import { lstat, open, readdir, readlink } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { pack } from '#lib/files/pack';
import { ignoreRejection, withEither } from '#lib/signal';
import { FileSendService, FileSyncService } from '#proto/gen/buildkit/filesync';
import type { FilePacket, FileStat } from '../types.ts';
import { fromWire, toWire } from './packets.ts';
import type { Session } from './session.ts';

export interface Delivery {
  readonly session: Session;
  /** The position of the output among those of the job. */
  readonly index: number;
  /** No program changes it during the transfer. */
  readonly directory: string;
  readonly signal: AbortSignal;
  onSent(bytes: number): void;
}

/** The daemon holds the path of each file until the client has asked for its content. */
export const sentFilesMax = 1_000_000;
const chunkBytes = 64 * 1024;
const emptyArchive = new Uint8Array(1024);

/** For a directory, the same method carries packets. */
export const DirectorySendService = {
  name: FileSendService.name,
  methods: {
    diffCopy: { ...FileSyncService.methods.diffCopy, path: FileSendService.methods.diffCopy.path },
  },
};

/** Go's `fs.FileMode` has its own bits for the types, and for setuid, setgid and sticky. */
const goTypes: ReadonlyMap<number, number> = new Map([
  [constants.S_IFREG, 0],
  [constants.S_IFDIR, 2 ** 31],
  [constants.S_IFLNK, 2 ** 27],
  [constants.S_IFBLK, 2 ** 26],
  [constants.S_IFCHR, 2 ** 26 + 2 ** 21],
  [constants.S_IFIFO, 2 ** 25],
]);
const goSpecialBits = [
  [0o4000, 2 ** 23],
  [0o2000, 2 ** 22],
  [0o1000, 2 ** 20],
] as const;

function headersOf({ index }: Delivery): Record<string, string> {
  return { 'buildkit-attachable-exporter-id': String(index) };
}

/** Undefined for a socket, which cannot be copied. */
function goModeOf(stats: BigIntStats): number | undefined {
  const mode = Number(stats.mode);
  const type = goTypes.get(mode & constants.S_IFMT);
  if (type === undefined) return undefined;
  const special = goSpecialBits.reduce((sum, [bit, go]) => sum + (mode & bit ? go : 0), 0);
  return type + special + (mode & 0o777);
}

interface Entry {
  readonly stat: FileStat;
  /** Where its content is, as a byte string. Undefined if it has none to send. */
  readonly source: string | undefined;
}

const bytesOf = (path: string): Buffer => Buffer.from(path, 'latin1');

/** Yields the entries below `root` in the order that the client expects. Paths are byte strings. */
async function* entriesOf(
  root: string,
  below = '',
  firstPaths: Map<bigint, string> = new Map(),
): AsyncGenerator<Entry> {
  const names = await readdir(bytesOf(`${root}/${below}`), 'latin1');
  for (const path of names.sort().map((name) => below + name)) {
    const source = `${root}/${path}`;
    const stats = await lstat(bytesOf(source), { bigint: true });
    const mode = goModeOf(stats);
    if (mode === undefined) continue;
    const first = stats.isFile() ? firstPaths.get(stats.ino) : undefined;
    if (stats.isFile() && stats.nlink > 1n && first === undefined) firstPaths.set(stats.ino, path);
    const hasContent = stats.isFile() && first === undefined;
    const stat = {
      path: bytesOf(path),
      mode,
      size: hasContent ? Number(stats.size) : 0,
      modifiedNs: stats.mtimeNs,
      linkName: stats.isSymbolicLink()
        ? await readlink(bytesOf(source), 'buffer')
        : bytesOf(first ?? ''),
      deviceMajor: Number((stats.rdev >> 8n) & 0xfffn),
      deviceMinor: Number((stats.rdev & 0xffn) | ((stats.rdev >> 12n) & 0xfff00n)),
      attributes: new Map(),
    };
    yield { stat, source: hasContent ? source : undefined };
    if (stats.isDirectory()) yield* entriesOf(root, `${path}/`, firstPaths);
  }
}

/** The client lists and asks at the same time, and stops reading if its requests are not served. */
async function exchange(
  delivery: Delivery,
  failure: AbortController,
  signal: AbortSignal,
): Promise<void> {
  const files = delivery.session.clientOf(DirectorySendService, headersOf(delivery));
  const call = files.diffCopy({ signal });
  const send = (packet: FilePacket): Promise<void> => call.send(toWire(packet));
  const sources: (string | undefined)[] = [];
  const list = async (): Promise<void> => {
    const root = Buffer.from(delivery.directory).toString('latin1');
    for await (const { stat, source } of entriesOf(root)) {
      if (sources.push(source) > sentFilesMax) {
        const message = `the result has more than ${sentFilesMax} files: use --output type=tar`;
        throw new ShoalError('resource_exhausted', message);
      }
      await send({ kind: 'stat', stat });
    }
    await send({ kind: 'stat', stat: undefined });
  };
  const listed = list().catch((error: unknown) => failure.abort(error));
  let isFinished = false;
  for await (const wire of call.responses) {
    const packet = fromWire(wire);
    if (packet.kind === 'error') throw new ShoalError('unknown', packet.message);
    if (packet.kind === 'request') await sendContent(delivery, sources, packet.id, send);
    if (packet.kind !== 'finish') continue;
    isFinished = true;
    await send(packet);
    call.end();
  }
  await listed;
  if (!isFinished) throw new ShoalError('data_loss', 'the client ended the transfer early');
}

async function sendContent(
  delivery: Delivery,
  sources: readonly (string | undefined)[],
  id: number,
  send: (packet: FilePacket) => Promise<void>,
): Promise<void> {
  const source = sources[id];
  if (source === undefined) {
    throw new ShoalError(
      'invalid_argument',
      `the client asked for entry ${id}, which is not a file`,
    );
  }
  for await (const data of createReadStream(bytesOf(source), { highWaterMark: chunkBytes })) {
    await send({ kind: 'data', id, data });
    delivery.onSent(data.length);
  }
  await send({ kind: 'data', id, data: new Uint8Array() });
}

/** Runs a call, and cancels it if `work` fails or aborts its controller. */
async function withCall(
  { signal }: Delivery,
  work: (failure: AbortController, signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const failure = new AbortController();
  await withEither([signal, failure.signal], (either) =>
    work(failure, either).catch((error: unknown) => {
      failure.abort(error);
      throw error;
    }),
  );
}

/** Resolves when the client has written every file. */
export function sendDirectory(delivery: Delivery): Promise<void> {
  return withCall(delivery, (failure, signal) => exchange(delivery, failure, signal));
}

/** Resolves when the client has written and closed the archive. */
export function sendArchive(delivery: Delivery): Promise<void> {
  return withCall(delivery, async (_failure, signal) => {
    const files = delivery.session.clientOf(FileSendService, headersOf(delivery));
    const call = files.diffCopy({ signal });
    const answered = ignoreRejection(call.responses[Symbol.asyncIterator]().next());
    const names = (await readdir(delivery.directory, 'latin1')).sort();
    const directory = await open(delivery.directory);
    try {
      const [name, ...others] = names;
      const chunks =
        name === undefined ? [emptyArchive] : pack({ directory, name, others }, undefined, signal);
      for await (const data of chunks) {
        await call.send({ data });
        delivery.onSent(data.length);
      }
    } finally {
      await directory.close();
    }
    call.end();
    await answered;
  });
}
