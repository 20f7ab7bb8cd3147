/** A process in a container of the fake runtime. A test plays the program. */
import { settle } from '#lib/testing/fake-clock';
import { OutputQueue } from '../../pipes/output-queue.ts';
import type {
  ContainerProcess,
  OutputStream,
  ProcessInput,
  ProcessRequest,
  TerminalSize,
} from '../process.ts';

/** Collects what clients write to a program. */
export class FakeInput implements ProcessInput {
  text = '';
  isEnded = false;
  isClosed = false;

  async write(data: Uint8Array): Promise<void> {
    this.text += Buffer.from(data).toString();
  }

  async end(): Promise<void> {
    this.isEnded = true;
  }

  close(): void {
    this.isClosed = true;
  }
}

export class FakeProcess implements ContainerProcess {
  readonly pid = 2 ** 22 + 2;
  readonly request: ProcessRequest;
  readonly output = new OutputQueue();
  readonly input: FakeInput | undefined;
  readonly sizes: TerminalSize[] = [];
  isHungUp = false;
  readonly #exit = Promise.withResolvers<number>();

  constructor(request: ProcessRequest) {
    this.request = request;
    this.input = request.streams.stdin ? new FakeInput() : undefined;
  }

  get hasTerminal(): boolean {
    return this.request.hasTerminal;
  }

  get exit(): Promise<number> {
    return this.#exit.promise;
  }

  write(stream: OutputStream, text: string): void {
    this.output.push({ stream, data: Buffer.from(text) });
  }

  end(code: number): void {
    this.output.end();
    this.#exit.resolve(code);
  }

  async resize(size: TerminalSize): Promise<void> {
    this.sizes.push(size);
  }

  hangUp(): void {
    this.isHungUp = true;
  }
}

const blockBytes = 64 * 1024;
/** Far more turns of the event loop than a chunk needs to reach a client that reads. */
const patienceTurns = 200;

/** Writes until the process has to wait for its reader. Returns the number of bytes written. */
export async function writeUntilFull(process: FakeProcess): Promise<number> {
  let written = 0;
  let isReady = true;
  while (isReady) {
    process.write('stdout', 'x'.repeat(blockBytes));
    written += blockBytes;
    isReady = false;
    void process.output.ready().then(() => {
      isReady = true;
    });
    for (let turn = 0; turn < patienceTurns && !isReady; turn++) await settle();
  }
  return written;
}
