/** Parses the answer of `/services/{id}/logs?timestamps=1&details=1`, however it is cut into chunks. */

export interface TextLine {
  /** Counts the lines of one stream. */
  readonly number: number;
  readonly text: string;
}

export interface LogLine extends TextLine {
  /** With nanoseconds, in a form that sorts as text. */
  readonly time: string;
  readonly timeMs: number;
  readonly taskId: string;
  /** The name of a task that the swarm no longer lists; otherwise empty. */
  readonly source: string;
  readonly isError: boolean;
  /** It is no output of a task, but says what the answer lacks. */
  readonly isNote: boolean;
}

/** Longer lines are cut, because their layout would stall the page. */
export const lineCharsMax = 4_000;
/** Output of a terminal that has no line end, such as a progress bar, is shown at this size. */
const unfinishedBytesMax = 64 * 1024;
const headerBytes = 8;
const newline = 10;
// biome-ignore lint/suspicious/noControlCharactersInRegex: matches the colour codes of terminals.
const escapeSequence = /\x1b\[[\d;?]{0,64}[A-Za-z]/g;

export function plainLine(line: string): string {
  const text = line.replace(escapeSequence, '').trimEnd();
  return text.length > lineCharsMax ? `${text.slice(0, lineCharsMax)}…` : text;
}

export class LogParser {
  readonly #isFramed: boolean;
  readonly #decoder = new TextDecoder();
  #rest = new Uint8Array();
  #count = 0;

  /** The log of tasks with a terminal has no frames. */
  constructor(isFramed: boolean) {
    this.#isFramed = isFramed;
  }

  push(chunk: Uint8Array): LogLine[] {
    let bytes = new Uint8Array(this.#rest.length + chunk.length);
    bytes.set(this.#rest);
    bytes.set(chunk, this.#rest.length);
    const lines: LogLine[] = [];
    for (let end = this.#endOf(bytes); end > 0; end = this.#endOf(bytes)) {
      const text = this.#decoder.decode(bytes.subarray(this.#isFramed ? headerBytes : 0, end));
      lines.push(this.#parse(text, this.#isFramed && bytes[0] !== 1));
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
    return lines;
  }

  /** Zero if the first line is incomplete. */
  #endOf(bytes: Uint8Array): number {
    if (!this.#isFramed)
      return bytes.indexOf(newline) + 1 || (bytes.length > unfinishedBytesMax ? bytes.length : 0);
    if (bytes.length < headerBytes) return 0;
    const end = headerBytes + new DataView(bytes.buffer, bytes.byteOffset).getUint32(4);
    return end <= bytes.length ? end : 0;
  }

  #parse(line: string, isError: boolean): LogLine {
    const [prefix = '', time = '', details = ''] = /^(\d\S+) (com\.docker\S+) /.exec(line) ?? [];
    const values = new URLSearchParams(details.replaceAll(',', '&'));
    const detail = (name: string): string => values.get(`com.docker.swarm.${name}`) ?? '';
    const service = detail('service.name');
    return {
      number: this.#count++,
      time,
      timeMs: Date.parse(time),
      taskId: detail('task.id'),
      source: service && `${service}.${Number(detail('task.slot')) || detail('node.name')}`,
      isError,
      isNote: detail('note') === '1',
      text: plainLine(line.slice(prefix.length)),
    };
  }
}
