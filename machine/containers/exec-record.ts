/**
 * Records who runs which command in which container: an entry in the daemon's log when the command
 * starts, and one with all fields when it has ended. Tools read these entries, so the fields keep
 * their names and meanings; the manual lists them. They never hold environment variables,
 * input or output.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { ContainerProcess, ProcessRequest } from '../runtime/process.ts';

/** Who asked for a command. All fields are absent if the kernel did not tell. */
export interface Requester {
  /** The process that connected to the API's socket, and its user. */
  readonly pid?: number;
  readonly uid?: number;
  /** The user who logged in, who differs from `uid` behind sudo. */
  readonly loginUid?: number;
  /** The manager that passed the request on, by its certificate. */
  readonly managerId?: string;
}

/** The id is the same in the records of the manager and the node. */
export interface ExecOrigin {
  readonly execId: string;
  readonly requester: Requester;
}

export interface ExecPlace {
  /** Empty outside a swarm. */
  readonly nodeId: string;
  /** Absent for containers that belong to no task. */
  readonly taskId?: string;
  /** Absent on managers, for containers of other nodes. */
  readonly containerId?: string;
}

export interface ExecRecorderDeps {
  readonly clock: Clock;
  readonly log: Logger;
}

/** Long scripts are cut: the whole command may have a megabyte. */
const commandCharsMax = 4_096;

function shortened(command: readonly string[]): readonly string[] {
  let left = commandCharsMax;
  const words: string[] = [];
  for (const word of command) {
    if (left <= 0) return [...words, '…'];
    words.push(word.length <= left ? word : `${word.slice(0, left)}…`);
    left -= word.length + 1;
  }
  return words;
}

/** Settles like `start`. The process is recorded until its end, also when its user has left. */
export async function recordExec(
  place: ExecPlace,
  { execId, requester }: ExecOrigin,
  { command, user, hasTerminal, isPrivileged }: ProcessRequest,
  { clock, log }: ExecRecorderDeps,
  start: () => Promise<ContainerProcess>,
): Promise<ContainerProcess> {
  const now = (): string => new Date(clock.now()).toISOString();
  const record = {
    record: 'exec',
    ...{ execId, requester, ...place, command: shortened(command) },
    ...{ user, hasTerminal, isPrivileged, startedAt: now() },
  };
  log.info('command started in a container', record);
  const end = (result: { readonly exitCode: number } | { readonly error: string }): void =>
    log.info('command ended in a container', { ...record, endedAt: now(), ...result });
  try {
    const process = await start();
    // `exit` never rejects.
    void process.exit.then((exitCode) => end({ exitCode }));
    return process;
  } catch (error) {
    end({ error: explain(error) });
    throw error;
  }
}
