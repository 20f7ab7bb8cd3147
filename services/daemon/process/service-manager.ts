/**
 * What systemd provides: listening sockets, and whether the machine shuts down. Without systemd
 * there are no inherited sockets, and every stop concerns the daemon alone.
 */
import { runProgram } from '#lib/process/run';
import { smallJob } from '#lib/process/start';

type Environment = Record<string, string | undefined>;

/** The first inherited descriptor in systemd's socket activation protocol. */
const firstFd = 3;
/** systemd answers within milliseconds, even during a shutdown. */
const answerDeadlineMs = 3_000;
/** No answer does not mean no shutdown, so ask again. All attempts fit the deadline for stopping. */
const attemptsMax = 3;

/**
 * Returns the file descriptors of inherited sockets. Removes the variables that describe them, so
 * that child processes do not use them.
 */
export function takeSockets(environment: Environment, pid: number): number[] {
  const { LISTEN_PID, LISTEN_FDS } = environment;
  for (const name of ['LISTEN_PID', 'LISTEN_FDS', 'LISTEN_FDNAMES']) delete environment[name];
  const count = Number(LISTEN_FDS ?? 0);
  if (Number(LISTEN_PID) !== pid || !Number.isInteger(count) || count < 0) return [];
  return Array.from({ length: count }, (_, index) => firstFd + index);
}

/** Runs systemctl and resolves with its output, even if it failed. */
export type AskSystemd = (args: readonly string[]) => Promise<string>;

export const askSystemd: AskSystemd = (args) =>
  runProgram(['systemctl', ...args], { ...smallJob, deadlineMs: answerDeadlineMs }).then(
    ({ stdout }) => stdout,
    () => '',
  );

export class ServiceManager {
  readonly #ask: AskSystemd;
  readonly #isService: boolean;

  constructor(environment: Environment, ask: AskSystemd) {
    this.#ask = ask;
    this.#isService = environment.INVOCATION_ID !== undefined;
  }

  /** Whether the service stops because the machine shuts down. */
  async isShuttingDown(): Promise<boolean> {
    if (!this.#isService) return false;
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      const state = (await this.#ask(['is-system-running'])).trim();
      if (state !== '') return state === 'stopping';
    }
    return false;
  }
}
