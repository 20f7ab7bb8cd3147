/**
 * Reads the rings of the access log through the workers' command sockets, and passes the lines on in
 * batches. Each connection gets the whole ring first, so the reader skips what it has passed on.
 *
 * HAProxy can also send a ring to a socket of ours. But 2.6 then keeps a processor busy while the
 * daemon is away, and an old worker sends nothing after a reload.
 */
import { constants, readFile, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Clock, Timer } from '#lib/clock';
import { nextTurn } from '#lib/slices';
import { followAccessLog, type LinePlace, placeOf } from './access-log.ts';
import { workerSocket } from './config.ts';
import type { Master } from './master.ts';

/** Has the PID of the current worker and the place of its last line, for the next daemon. */
const placeFile = 'access-log.place';
/** The file is overwritten in one write of this length, so a crash leaves it whole. */
const placeChars = 64;
/** Waking up for each line would cost more than the request. Lines gather in the socket meanwhile. */
const gatherMs = 250;
const readBytesMax = 64 * 1024;
/** Each thread of HAProxy has its own time, so the times in a ring are only nearly in order. */
const disorderMsMax = 1_000;

export interface AccessLogStore {
  /** Takes lines of the form `SERVICE_ID LINE`, without their line feeds. Never waits. */
  add(lines: readonly string[]): void;
  /** Writes what it has taken, and closes its files until more lines come. */
  rest(): Promise<void>;
}

export interface AccessReaderDeps {
  readonly clock: Clock;
  readonly accessLogs: AccessLogStore;
}

/**
 * Returns the lines after the one at `place`; undefined if that line is still to come. If the ring
 * has overwritten it, these are the lines that are clearly later.
 */
export function linesAfter(lines: readonly string[], place: LinePlace): string[] | undefined {
  for (const [at, line] of lines.entries()) {
    const { timeMs = 0, request } = placeOf(line) ?? {};
    if (timeMs === place.timeMs && request === place.request) return lines.slice(at + 1);
    if (timeMs > place.timeMs + disorderMsMax) return lines.slice(at);
  }
  return undefined;
}

/** One connection to a worker. */
class RingStream {
  readonly socket: Socket;
  /** Of the last line that was passed on. */
  place: LinePlace | undefined;
  readonly #deps: AccessReaderDeps;
  #isRepeating: boolean;
  #rest = '';
  #pause: Timer | undefined;
  #isClosing = false;

  constructor(path: string, place: LinePlace | undefined, deps: AccessReaderDeps) {
    this.place = place;
    this.#deps = deps;
    this.#isRepeating = place !== undefined;
    const buffer = Buffer.allocUnsafeSlow(readBytesMax);
    const callback = (bytes: number): boolean => {
      this.#take(buffer.toString('latin1', 0, bytes));
      if (bytes >= readBytesMax / 2 || this.#isClosing) return true;
      this.#pause = deps.clock.schedule(gatherMs, () => this.socket.resume());
      return false;
    };
    this.socket = connect({ path, onread: { buffer, callback } }).unref();
    // `AccessReader.follow` connects again.
    this.socket.on('error', () => undefined).on('close', () => this.#pause?.cancel());
    this.socket.write(`${followAccessLog}\n`);
  }

  /** Takes the lines that have arrived first. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.socket.resume();
    // Sockets are read between two turns of the event loop.
    await nextTurn().then(nextTurn);
    this.socket.destroy();
  }

  #take(text: string): void {
    const pieces = (this.#rest + text).split('\n');
    this.#rest = pieces.pop() ?? '';
    const all = pieces.filter((line) => line.endsWith(']'));
    const lines = this.#isRepeating && this.place ? linesAfter(all, this.place) : all;
    if (lines === undefined) return;
    this.#isRepeating = false;
    this.place = placeOf(lines.at(-1) ?? '') ?? this.place;
    this.#deps.accessLogs.add(lines);
  }
}

/** Calls must not overlap, and none rejects: routes work without their log. */
export class AccessReader {
  readonly #directory: string;
  readonly #master: Pick<Master, 'askWorker'>;
  readonly #deps: AccessReaderDeps;
  /** By the worker's PID. The last one is the newest. */
  readonly #streams = new Map<number, RingStream>();
  #saved: LinePlace | undefined;

  constructor(directory: string, master: Pick<Master, 'askWorker'>, deps: AccessReaderDeps) {
    this.#directory = directory;
    this.#master = master;
    this.#deps = deps;
  }

  /** Reads the ring of the current worker, unless it does so already. */
  async follow(worker: number): Promise<void> {
    const known = this.#streams.get(worker);
    if (known?.socket.destroyed === false) return;
    const place = known === undefined ? await this.#readPlace(worker) : known.place;
    const path = join(this.#directory, workerSocket);
    this.#streams.set(worker, new RingStream(path, place, this.#deps));
  }

  /** Call this often. It lets go of old workers without clients, which the reader keeps alive. */
  async tend(current: number | undefined): Promise<void> {
    if (current !== undefined) await this.follow(current);
    await this.#savePlace();
    for (const [worker, stream] of [...this.#streams].slice(0, -1)) {
      const info = await this.#master.askWorker('show info', worker).catch(() => '');
      if (!stream.socket.destroyed && !/^CurrConns: 0$/m.test(info)) continue;
      await stream.close();
      this.#streams.delete(worker);
    }
  }

  /** Stores the lines that have arrived. HAProxy keeps later ones for the next daemon. */
  async close(): Promise<void> {
    for (const stream of this.#streams.values()) await stream.close();
    await this.#deps.accessLogs.rest();
    await this.#savePlace();
    this.#streams.clear();
  }

  async #readPlace(worker: number): Promise<LinePlace | undefined> {
    const text = await readFile(join(this.#directory, placeFile), 'latin1').catch(() => '');
    const [pid, timeMs = 0, request = 0] = text.split(' ').map(Number);
    return pid === worker ? { timeMs, request } : undefined;
  }

  /** If this fails or comes too late, the next daemon stores some lines again. */
  async #savePlace(): Promise<void> {
    const [worker, { place } = { place: undefined }] = [...this.#streams].at(-1) ?? [];
    if (place === undefined || place === this.#saved) return;
    this.#saved = place;
    const text = `${worker} ${place.timeMs} ${place.request}`.padEnd(placeChars);
    const options = { flag: constants.O_WRONLY | constants.O_CREAT, mode: 0o600 };
    await writeFile(join(this.#directory, placeFile), text, options).catch(() => undefined);
  }
}
