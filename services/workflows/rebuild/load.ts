/** Runs the load command of a dump once. It goes on in its task if the client dies. */

import { visible } from '#lib/text/visible';
import { shellFor } from '#model/backups/shell';
import type { Item } from '#services/shared/api-types/derive';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import type { ExecJson } from '#services/shared/api-types/tasks';
import { hasStatus, path } from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import type { UserContext } from '#services/workflows/context/context';

export interface RebuildContext extends UserContext {
  /** Starts an exec, and shows its output. Returns its exit code, or null if it still runs. */
  runExec(id: string): Promise<number | null>;
}

type LoadJson = Item<RebuildJson['Loads']>;
/** Stores the exec in place of the one that the load had. */
type Note = (execId: string, formerId: string) => Promise<void>;

/** The daemon also gives this code to a process on another node that has lost its client, and runs on. */
const killedCode = 137;
/** Another command notes its exec just before it starts it. */
const startMsMax = 5_000;

/** Waits for an exec of another command. Returns null if the daemon cannot tell how it has ended. */
function exitCodeOf(context: RebuildContext, id: string): Promise<number | null> {
  const startMs = context.nowMs();
  return until(context, { limitMs: Infinity, pace: 'steady' }, async () => {
    const exec = await context
      .client()
      .get<{ Running: boolean; ExitCode: number | null }>(path`/exec/${id}/json`)
      .catch((error: unknown) => (hasStatus(error, 404) ? undefined : Promise.reject(error)));
    if (exec === undefined) return null;
    const isOver = exec.ExitCode !== null || context.nowMs() - startMs >= startMsMax;
    return !exec.Running && isOver ? exec.ExitCode : new NotYet('the load runs');
  });
}

async function run(context: RebuildContext, { Task, Command }: LoadJson, note: Note) {
  const body = { Cmd: shellFor(Command), AttachStdout: true, AttachStderr: true };
  const url = path`/shoal/v1/services/${Task}/exec`;
  const { Id } = await context.client().post<ExecJson>(url, { body });
  await note(Id, '');
  const code = await context.runExec(Id);
  return { id: Id, code: code ?? (await exitCodeOf(context, Id)) };
}

/** Throws unless the load has succeeded. Only a command that is repeated after that runs it again. */
export async function load(context: RebuildContext, wanted: LoadJson, note: Note): Promise<void> {
  const [volume, task, { ExecID }] = [visible(wanted.Volume), visible(wanted.Task), wanted];
  context.note(`${ExecID === '' ? 'Loading' : 'Waiting for the load of'} ${volume} in ${task}\n`);
  const { id, code } =
    ExecID === ''
      ? await run(context, wanted, note)
      : { id: ExecID, code: await exitCodeOf(context, ExecID) };
  if (code === 0) return;
  await note('', id);
  if (code !== null && code !== killedCode)
    throw new Error(`the load of volume ${volume} has failed with exit code ${code}`);
  throw new Error(
    `the load of volume ${volume} was cut off, and its result is not known. Wait until "shoal service top ${task}" ` +
      `does not list it. Then repeat the command to load it again, or add --skip-volume ${volume} if the data is there`,
  );
}
