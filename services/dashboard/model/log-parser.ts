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
  /** How many lines the API counts for it. */
  readonly pieces: number;
}

/** Nodes send a longer line in pieces of this size. */
const pieceBytes = 16 * 1024;
/** The rest of a longer line becomes another line. */
const piecesMax = 16;
/** Output of a terminal that has no line end, such as a progress bar, is shown at this size. */
const unfinishedBytesMax = 64 * 1024;
const headerBytes = 8;
const newline = 10;
// biome-ignore lint/suspicious/noControlCharactersInRegex: matches the colour codes of terminals.
const escapeSequence = /\x1b\[[\d;?]{0,64}[A-Za-z]/g;

export function plainLine(line: string): string {
  return line.replace(escapeSequence, '').trimEnd();
}

interface Unfinished {
  readonly decoder: TextDecoder;
  readonly line: LogLine;
}

export class LogParser {
  readonly #isFramed: boolean;
  readonly #decoder = new TextDecoder();
  /** By task and stream. Lines of others may come between the pieces. */
  readonly #unfinished = new Map<string, Unfinished>();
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
      const piece = bytes.subarray(this.#isFramed ? headerBytes : 0, end);
      const line = this.#parse(piece, this.#isFramed && bytes[0] !== 1);
      if (line !== undefined) lines.push(line);
      bytes = bytes.subarray(end);
    }
    this.#rest = bytes;
    return lines;
  }

  /** Call at the end of the answer. Returns the lines whose last piece is missing. */
  end(): LogLine[] {
    return [...this.#unfinished.values()].map(({ line }) => this.#finished(line));
  }

  #finished(line: LogLine): LogLine {
    return { ...line, number: this.#count++, text: plainLine(line.text) };
  }

  /** Zero if the first line is incomplete. */
  #endOf(bytes: Uint8Array): number {
    if (!this.#isFramed)
      return bytes.indexOf(newline) + 1 || (bytes.length > unfinishedBytesMax ? bytes.length : 0);
    if (bytes.length < headerBytes) return 0;
    const end = headerBytes + new DataView(bytes.buffer, bytes.byteOffset).getUint32(4);
    return end <= bytes.length ? end : 0;
  }

  /** Undefined if the line goes on in a later piece. */
  #parse(piece: Uint8Array, isError: boolean): LogLine | undefined {
    const head = this.#decoder.decode(piece);
    const [prefix = '', time = '', details = ''] = /^(\d\S+) (com\.docker\S+) /.exec(head) ?? [];
    const values = new URLSearchParams(details.replaceAll(',', '&'));
    const detail = (name: string): string => values.get(`com.docker.swarm.${name}`) ?? '';
    const service = detail('service.name');
    const key = `${detail('task.id')} ${isError}`;
    const before = this.#unfinished.get(key);
    // The prefix is ASCII.
    const data = piece.subarray(prefix.length);
    const pieces = (before?.line.pieces ?? 0) + 1;
    const goesOn = data.length === pieceBytes && data.at(-1) !== newline && pieces < piecesMax;
    const decoder = before?.decoder ?? (goesOn ? new TextDecoder() : undefined);
    const text = decoder?.decode(data, { stream: goesOn }) ?? head.slice(prefix.length);
    const first = before?.line ?? {
      number: 0,
      time,
      timeMs: Date.parse(time),
      taskId: detail('task.id'),
      source: service && `${service}.${Number(detail('task.slot')) || detail('node.name')}`,
      isError,
      isNote: detail('note') === '1',
      text: '',
    };
    const line = { ...first, pieces, text: first.text + text };
    this.#unfinished.delete(key);
    if (!goesOn || decoder === undefined) return this.#finished(line);
    this.#unfinished.set(key, { decoder, line });
    return undefined;
  }
}

/** The last lines within both limits. */
export function lastLines<T extends TextLine>(
  lines: readonly T[],
  linesMax: number,
  charsMax: number,
): T[] {
  let left = charsMax;
  const tooOld = lines.findLastIndex(({ text }) => {
    left -= text.length;
    return left < 0;
  });
  return lines.slice(Math.max(tooOld + 1, lines.length - linesMax));
}
