/**
 * Sends datagrams to unix sockets such as /dev/log. Node.js has no such sockets, so a small Perl
 * program sends them: one for each path, which all containers share.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';

/**
 * Reads datagrams from standard input, each after its length. An empty one asks whether all were
 * sent: the answer is an empty line. An error is a line with its text, and ends the program.
 */
const program = `
use strict; use Socket;
binmode STDIN; $| = 1;
sub fail { print "$!\\n"; exit 1 }
socket(my $socket, AF_UNIX, SOCK_DGRAM, 0) or fail;
connect($socket, pack_sockaddr_un($ARGV[0])) or fail;
while ((read(STDIN, my $head, 4) // 0) == 4) {
  my $length = unpack('N', $head);
  if ($length == 0) { print "\\n"; next }
  (read(STDIN, my $data, $length) // 0) == $length or exit 0;
  defined(send($socket, $data, 0)) or fail;
}
`;

interface Request {
  resolve(): void;
  reject(error: Error): void;
}

/** One running program. */
class Sender {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #waiting: Request[] = [];
  #text = '';
  #failure: Error | undefined;

  constructor(path: string) {
    const stdio = ['pipe', 'pipe', 'ignore'] as const;
    const child = spawn('perl', ['-e', program, path], { stdio: [...stdio], cwd: '/' });
    this.#child = child as unknown as ChildProcessWithoutNullStreams;
    child.once('error', (error) => this.#fail(error));
    child.once('close', () => this.#fail(new Error('the program that sends datagrams ended')));
    // When no file descriptor is free, `spawn` creates no streams, although the types say so.
    (child.stdin as typeof child.stdin | undefined)?.on('error', () => {});
    (child.stdout as typeof child.stdout | undefined)?.on('data', (data) => this.#answer(data));
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  send(datagrams: readonly Uint8Array[]): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failure !== undefined) {
        reject(this.#failure);
        return;
      }
      this.#waiting.push({ resolve, reject });
      this.#child.stdin.write(render(datagrams));
    });
  }

  end(): void {
    this.#child.stdin.end();
  }

  #answer(data: Buffer): void {
    const lines = `${this.#text}${data.toString()}`.split('\n');
    this.#text = lines.pop() ?? '';
    for (const line of lines) {
      if (line === '') this.#waiting.shift()?.resolve();
      else this.#fail(new Error(line));
    }
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    for (const { reject } of this.#waiting.splice(0)) reject(this.#failure);
  }
}

const lengthBytes = 4;

function render(datagrams: readonly Uint8Array[]): Buffer {
  const lengthOf = (length: number): Buffer => {
    const head = Buffer.alloc(lengthBytes);
    head.writeUInt32BE(length);
    return head;
  };
  const filled = datagrams.filter(({ length }) => length > 0);
  return Buffer.concat([...filled.flatMap((each) => [lengthOf(each.length), each]), lengthOf(0)]);
}

interface Shared {
  sender: Sender;
  links: number;
}

export class UnixDatagrams {
  readonly #shared = new Map<string, Shared>();

  /** Close the link after use: the last one ends the program. */
  open(path: string): UnixLink {
    const shared = this.#shared.get(path) ?? { sender: new Sender(path), links: 0 };
    this.#shared.set(path, shared);
    shared.links++;
    return new UnixLink(path, shared, () => {
      shared.links--;
      if (shared.links > 0) return;
      shared.sender.end();
      this.#shared.delete(path);
    });
  }
}

export class UnixLink {
  readonly #path: string;
  readonly #shared: Shared;
  readonly #onClose: () => void;
  readonly #closing = new AbortController();

  constructor(path: string, shared: Shared, onClose: () => void) {
    this.#path = path;
    this.#shared = shared;
    this.#onClose = onClose;
  }

  /** Resolves once the socket has taken all datagrams. */
  async send(datagrams: readonly Uint8Array[]): Promise<void> {
    if (this.#shared.sender.hasFailed) this.#shared.sender = new Sender(this.#path);
    try {
      await abortable(this.#shared.sender.send(datagrams), this.#closing.signal);
    } catch (cause) {
      throw new ShoalError('unavailable', `datagrams to socket ${this.#path}`, { cause });
    }
  }

  close(): void {
    if (this.#closing.signal.aborted) return;
    this.#closing.abort(new Error('closed here'));
    this.#onClose();
  }
}
