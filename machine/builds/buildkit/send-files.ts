/** Sends the files of a result to the client: `--output type=local` and `--output type=tar`. */
import { createReadStream } from 'node:fs';
import { lstat, open, readdir, readlink } from 'node:fs/promises';
import { ShoalError } from '#lib/errors';
import { pack } from '#lib/files/pack';
import { toBytes } from '#lib/files/walk';
import type { Client } from '#lib/rpc/types';
import { ignoreRejection, Wakeup, withEither } from '#lib/signal';
import { FileSendService, FileSyncService } from '#proto/gen/buildkit/filesync';
import { goMode } from '../../containers/archive/path-stat.ts';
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

function headersOf({ index }: Delivery): Record<string, string> {
  return { 'buildkit-attachable-exporter-id': String(index) };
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
    // A socket cannot be copied.
    if (stats.isSocket()) continue;
    const first = stats.isFile() ? firstPaths.get(stats.ino) : undefined;
    if (stats.isFile() && stats.nlink > 1n && first === undefined) firstPaths.set(stats.ino, path);
    const hasContent = stats.isFile() && first === undefined;
    const stat = {
      path: bytesOf(path),
      mode: goMode(Number(stats.mode)),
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

/** One transfer of a directory. It lists, sends and reads at once: a client that fails stops reading. */
class DirectorySender {
  readonly #delivery: Delivery;
  readonly #call: ReturnType<Client<typeof DirectorySendService>['diffCopy']>;
  /** By the position in the list. Undefined once the client has asked for the content. */
  readonly #sources: (string | undefined)[] = [];
  readonly #requested: (readonly [id: number, source: string])[] = [];
  readonly #wakeup = new Wakeup();
  readonly #signal: AbortSignal;
  #isFinished = false;

  constructor(delivery: Delivery, signal: AbortSignal) {
    this.#delivery = delivery;
    this.#signal = signal;
    const files = delivery.session.clientOf(DirectorySendService, headersOf(delivery));
    this.#call = files.diffCopy({ signal });
  }

  async run(): Promise<void> {
    await Promise.all([this.#list(), this.#serve(), this.#read()]);
  }

  async #list(): Promise<void> {
    for await (const { stat, source } of entriesOf(toBytes(this.#delivery.directory))) {
      if (this.#sources.push(source) > sentFilesMax) {
        const message = `the result has more than ${sentFilesMax} files: use --output type=tar`;
        throw new ShoalError('resource_exhausted', message);
      }
      await this.#send({ kind: 'stat', stat });
    }
    await this.#send({ kind: 'stat', stat: undefined });
  }

  async #serve(): Promise<void> {
    while (!this.#isFinished && !this.#signal.aborted) {
      await this.#wakeup.wait(this.#signal);
      for (const [id, source] of this.#requested.splice(0)) {
        for await (const data of createReadStream(bytesOf(source), { highWaterMark: chunkBytes })) {
          await this.#send({ kind: 'data', id, data });
          this.#delivery.onSent(data.length);
        }
        await this.#send({ kind: 'data', id, data: new Uint8Array() });
      }
    }
  }

  async #read(): Promise<void> {
    for await (const wire of this.#call.responses) {
      const packet = fromWire(wire);
      // The packet may only say "context canceled". The reason follows as the status of the call.
      if (packet.kind === 'error') this.#call.end();
      if (packet.kind === 'request') this.#request(packet.id);
      if (packet.kind === 'finish') {
        this.#isFinished = true;
        await this.#send(packet);
        this.#call.end();
      }
      this.#wakeup.signal();
    }
    if (!this.#isFinished) throw new ShoalError('data_loss', 'the client ended the transfer early');
  }

  #request(id: number): void {
    const source = this.#sources[id];
    if (source === undefined) {
      const message = `the client asked for entry ${id}, which is not a file or has been sent`;
      throw new ShoalError('invalid_argument', message);
    }
    this.#sources[id] = undefined;
    this.#requested.push([id, source]);
  }

  #send(packet: FilePacket): Promise<void> {
    return this.#call.send(toWire(packet));
  }
}

/** Runs a call, and cancels it if `work` fails. */
async function withCall(
  { signal }: Delivery,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const failure = new AbortController();
  await withEither([signal, failure.signal], (either) =>
    work(either).catch((error: unknown) => {
      failure.abort(error);
      throw error;
    }),
  );
}

/** Resolves when the client has written every file. */
export function sendDirectory(delivery: Delivery): Promise<void> {
  return withCall(delivery, (signal) => new DirectorySender(delivery, signal).run());
}

/** Resolves when the client has written and closed the archive. */
export function sendArchive(delivery: Delivery): Promise<void> {
  return withCall(delivery, async (signal) => {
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
