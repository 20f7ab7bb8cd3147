/** A command that writes numbered lines at a steady rate, and the check of what arrives. */

export const linesPerSecond = 1_000;

/** Each line has 100 bytes: host name, number, the machine's uptime in seconds, and padding. */
const printDueLines = `{
  getline < "/proc/uptime"; close("/proc/uptime")
  if (NR == 1) began = $1
  rest = sprintf("%-77s", $1)
  for (due = ($1 - began) * ${linesPerSecond}; n < due; ) printf "%s %08d %s\\n", host, ++n, rest
  fflush()
}`;

/** `read` waits without starting a process, which would cost more than the lines. */
const ticks = 'sleep 1000000 | while :; do read -t 0.1; echo; done';

/** Prints the lines that are due every 100 ms, so a late tick does not lower the rate. */
export const numberedWriter = ['sh', '-c', `${ticks} | awk -v host=$HOSTNAME '${printDueLines}'`];

export interface WriterProgress {
  readonly count: number;
  /** The machine's uptime when the last line was written. */
  readonly writtenAtSeconds: number;
}

export class NumberedLines {
  readonly #writers = new Map<string, WriterProgress>();
  #rest = '';

  /** A snapshot, by host name. */
  progress(): ReadonlyMap<string, WriterProgress> {
    return new Map(this.#writers);
  }

  /** Takes the next part of the output. Throws unless each line is the next one of its writer. */
  add(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const line of lines) {
      const [host = '', number, uptime] = line.split(' ', 3);
      const count = (this.#writers.get(host)?.count ?? 0) + 1;
      if (Number(number) !== count) {
        throw new Error(`expected line ${count} of ${host}, got "${line.trimEnd()}"`);
      }
      this.#writers.set(host, { count, writtenAtSeconds: Number(uptime) });
    }
  }
}
