/** Runs the load command of each dump once. It goes on in its task if the client dies. */

import { visible } from '#lib/text/visible';
import { shellFor } from '#model/backups/shell';
import type { Item } from '#services/shared/api-types/derive';
import type { RebuildJson } from '#services/shared/api-types/target-restore';
import type { ExecJson } from '#services/shared/api-types/tasks';
import { hasStatus, path } from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import type { UserContext, WorkflowContext } from '#services/workflows/context/context';
import type { WaitFlags } from '#services/workflows/deploy/wait/wait';
import { awaitServices } from './services.ts';

export interface LoadContext extends WorkflowContext {
  /** Starts an exec, and shows its output. Returns its exit code, or null if it still runs. */
  runExec(id: string): Promise<number | null>;
}

export type RebuildContext = LoadContext & UserContext;

type Loading = Pick<RebuildJson, 'Loads' | 'Volumes'>;

/** The record in which the leader notes the loads. */
export interface LoadRecord {
  read(): Promise<Loading>;
  step(step: 'load' | 'loaded', fields: object): Promise<unknown>;
  /** Completes "or …", for a load whose result is not known. */
  readonly skipAdvice?: (volume: string) => string;
}

type LoadJson = Item<RebuildJson['Loads']>;
/** Stores the exec in place of the one that the load had. */
type Note = (execId: string, formerId: string) => Promise<unknown>;

/** The daemon also gives this code to a process on another node that has lost its client, and runs on. */
const killedCode = 137;
/** Another command notes its exec just before it starts it. */
const startMsMax = 5_000;

/** Waits for an exec of another command. Returns null if the daemon cannot tell how it has ended. */
function exitCodeOf(context: LoadContext, id: string): Promise<number | null> {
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

async function run(context: LoadContext, { Task, Command }: LoadJson, note: Note) {
  const body = { Cmd: shellFor(Command), AttachStdout: true, AttachStderr: true };
  const url = path`/shoal/v1/services/${Task}/exec`;
  const { Id } = await context.client().post<ExecJson>(url, { body });
  await note(Id, '');
  const code = await context.runExec(Id);
  return { id: Id, code: code ?? (await exitCodeOf(context, Id)) };
}

/** Throws unless the load has succeeded. Only a command that is repeated after that runs it again. */
async function load(context: LoadContext, wanted: LoadJson, record: LoadRecord): Promise<void> {
  const note: Note = (ExecID, FormerExecID) =>
    record.step('load', { Name: wanted.Key, ExecID, FormerExecID });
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
  const advice = record.skipAdvice ? `, or ${record.skipAdvice(volume)}` : '';
  throw new Error(
    `the load of volume ${volume} was cut off, and its result is not known. Wait until "shoal service top ${task}" ` +
      `does not list it. Then repeat the command to load it again${advice}`,
  );
}

/** Loads each dump once its task runs, and the services of its stack whose volumes are empty. */
export async function loadDumps(
  context: LoadContext,
  flags: WaitFlags,
  { Loads, Volumes }: Loading,
  record: LoadRecord,
): Promise<void> {
  for (const dump of Loads) {
    const names = Volumes.filter(
      ({ Name, Stack, Outcome }) =>
        Name === dump.Volume ||
        (Stack === dump.Stack && (Outcome === 'disposable' || Outcome === 'lost')),
    ).flatMap(({ Services }) => Services);
    await awaitServices(context, flags, (name) => names.includes(name));
    // Another command may have come further during the wait.
    const due = (await record.read()).Loads.find(({ Key }) => Key === dump.Key);
    if (due === undefined) continue;
    await load(context, due, record);
    await record.step('loaded', { Name: due.Key });
  }
}
