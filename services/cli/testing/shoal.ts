/**
 * Runs command lines in tests, against a daemon that answers from a table on a socket in a
 * temporary directory. Output is collected, and the clock advances only during sleeps.
 */

import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { FakeClock } from '#lib/testing/fake-clock';
import { refusedAs } from '#model/reasons/refusals';
import { refusalHeader } from '#services/daemon/api/http/writer';
import { Client } from '#services/shared/client/client';
import type { RunWith } from '#services/workflows/context/context';
import type { Context } from '../context.ts';
import { fakeReader } from '../doctor/testing/machine.ts';
import type { Machine } from '../doctor/types.ts';
import { makeProgram } from '../program.ts';
import { run } from '../run.ts';
import type { Console } from '../terminal/console.ts';
import { openOutput } from '../terminal/open.ts';
import type { Stream } from '../terminal/screen/live.ts';

const unknownPath = refusalHeader(refusedAs('unknown-path'));

export interface Seen {
  /** For example `POST /services/create?version=3`, percent-decoded. */
  readonly request: string;
  readonly body: unknown;
  readonly headers: IncomingHttpHeaders;
}

export interface Answer {
  readonly status?: number;
  /** Objects are sent as JSON, bytes unchanged. */
  readonly body?: unknown;
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Breaks the connection after the body. */
  readonly breaksOff?: boolean;
}

/** Answers by `METHOD /path`. A list is used up one answer per request; its last answer repeats. */
export type Answers = Readonly<Record<string, Answer | readonly Answer[]>>;

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  readonly seen: readonly Seen[];
}

export interface RunOptions {
  readonly answers?: Answers;
  /** Talks to the daemon on this socket instead of one that answers from the table. */
  readonly socket?: string;
  readonly input?: string | Uint8Array;
  /** Standard error is a terminal; the input is still a pipe. */
  readonly isTerminal?: boolean;
  /** Standard output is a terminal of this width. */
  readonly columns?: number;
  /** Replaces parts of the console. */
  readonly console?: Partial<Console>;
  readonly env?: Readonly<Record<string, string>>;
  /** The user is root on this machine. */
  readonly machine?: Machine;
  readonly runWith?: RunWith;
  /** The input is keys that the user presses at a terminal. */
  readonly isTyped?: boolean;
  /** Sends Ctrl-C at the first sleep. */
  readonly interrupt?: boolean;
  /** Gets the first output of a command that runs until Ctrl-C, which is sent when this settles. */
  readonly whenPrinted?: (text: string) => Promise<void>;
}

const startMs = Date.UTC(2026, 0, 1);

function makeServer(answers: Answers, seen: Seen[]): Server {
  const asked = new Map<string, number>();
  return createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const text = Buffer.concat(chunks).toString();
      const isJson = request.headers['content-type'] === 'application/json';
      const url = decodeURIComponent((request.url ?? '').replaceAll('+', ' '));
      const body = isJson ? JSON.parse(text) : text;
      seen.push({ request: `${request.method} ${url}`, body, headers: request.headers });
      const key = `${request.method} ${url.split('?')[0]}`;
      const found = answers[key] ?? {
        status: 404,
        headers: unknownPath,
        body: { message: `${key} not found` },
      };
      const turn = asked.get(key) ?? 0;
      asked.set(key, turn + 1);
      const list: readonly Answer[] = Array.isArray(found) ? found : [found];
      const answer = list[Math.min(turn, list.length - 1)] ?? {};
      response.writeHead(answer.status ?? 200, {
        ...answer.headers,
        'content-type': answer.type ?? 'application/json',
      });
      const { body: told } = answer;
      const isRaw = told === undefined || typeof told === 'string' || told instanceof Uint8Array;
      const bytes = isRaw ? told : JSON.stringify(told);
      if (answer.breaksOff === true) response.write(bytes, () => response.destroy());
      else response.end(bytes);
    });
  });
}

/** Runs `shoal WORDS…` against a daemon with these answers. */
export async function shoal(words: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-cli-'));
  const socket = join(folder, 's');
  const seen: Seen[] = [];
  const server = makeServer(options.answers ?? {}, seen);
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  let [out, err, nowMs] = ['', '', startMs];
  let interrupt: (() => void) | undefined;
  let watching: Promise<void> | undefined;
  const client = new Client(`unix://${options.socket ?? socket}`);
  const input = Object.assign(Readable.from([Buffer.from(options.input ?? '')]), {
    isTTY: options.isTyped,
  });
  const clock = new FakeClock();
  const streamOf = (isTTY: boolean, add: (text: string) => unknown): Stream => ({
    isTTY,
    rows: 30,
    columns: options.columns ?? 90,
    write: (text) => add(Buffer.from(text).toString()),
  });
  const stdout = streamOf(options.columns !== undefined, (text) => {
    out += text;
    watching ??= options.whenPrinted?.(out);
    watching?.then(interrupt, interrupt);
  });
  const stderr = streamOf(options.isTerminal === true, (text) => (err += text));
  const context: Context = {
    ...(await openOutput({ stdout, stderr, env: options.env ?? {} }, clock)),
    client: () => client,
    write: async (chunks) => {
      for await (const chunk of chunks) out += Buffer.from(chunk).toString();
    },
    nowMs: () => nowMs,
    sleep: async (ms) => {
      nowMs += ms;
      clock.advance(ms);
      if (options.interrupt === true) interrupt?.();
    },
    input: () => input,
    console: () => ({
      input,
      hasKeyboard: options.isTerminal ?? false,
      showsErrors: options.isTerminal ?? false,
      isInBackground: () => false,
      size: () => (options.isTerminal === true ? { rows: 30, columns: 90 } : undefined),
      onResize: () => () => undefined,
      takeKeys: () => () => undefined,
      write: async (stream, bytes) => {
        if (stream === 'stdout') out += Buffer.from(bytes).toString();
        else err += Buffer.from(bytes).toString();
      },
      ...options.console,
    }),
    machine: async () => fakeReader(options.machine),
    runWith: options.runWith ?? (async () => 127),
    variable: (name) => options.env?.[name],
    onInterrupt: (callback) => {
      interrupt = callback;
      return () => {
        interrupt = undefined;
      };
    },
  };
  try {
    const { command } = await makeProgram({ version: '1.2.3', context, args: words });
    const code = await run(command, context, words);
    await watching;
    return { code, out, err, seen };
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    await rm(folder, { recursive: true });
  }
}
