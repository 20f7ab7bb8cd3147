/** One connection to a database, through its own command-line client. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { deadlineMs } from '../lab.ts';

const endMark = 'end of the answer';

/** Both clients exit at the first error, instead of connecting again. */
export function psql(host: string, user: string): string[] {
  return `psql -qAt -v ON_ERROR_STOP=1 -h ${host} -U ${user}`.split(' ');
}

export function mariadb(host: string, user: string): string[] {
  return `mariadb -N --unbuffered --skip-reconnect -h ${host} -u ${user} ${user}`.split(' ');
}

export class HangError extends Error {}

export class Session {
  readonly #child: ChildProcessWithoutNullStreams;
  /** Resolves to the client's errors when it has exited. */
  readonly #ended: Promise<string>;

  constructor([file = '', ...args]: readonly string[]) {
    const child = spawn(file, args);
    let errors = '';
    const note = (error: unknown): void => {
      errors += error;
    };
    child.stderr.on('data', note);
    child.stdin.on('error', note);
    this.#child = child;
    this.#ended = new Promise((resolve) => child.on('close', () => resolve(errors.trim())));
  }

  /** Returns the rows. Throws the client's error, or a `HangError`. */
  query(sql: string): Promise<string[]> {
    const { stdin, stdout } = this.#child;
    let timer: NodeJS.Timeout;
    let answer = '';
    return new Promise<string[]>((resolve, reject) => {
      timer = setTimeout(() => reject(new HangError(`no answer to: ${sql}`)), deadlineMs).unref();
      void this.#ended.then((errors) => reject(new Error(`the session has ended: ${errors}`)));
      stdout.on('data', (chunk) => {
        answer += chunk;
        if (answer.endsWith(`${endMark}\n`)) resolve(answer.split('\n').slice(0, -2));
      });
      stdin.write(`${sql};\nselect '${endMark}';\n`);
    }).finally(() => {
      clearTimeout(timer);
      stdout.removeAllListeners('data');
    });
  }

  close(): void {
    this.#child.stdin.end();
  }
}

/** Runs the statements on a new connection. */
export function query(command: readonly string[], sql: string): Promise<string[]> {
  const session = new Session(command);
  return session.query(sql).finally(() => session.close());
}
