/** `shoal service switchover`: makes a database elect another primary, while requests wait. */

import { Exit, interruptedCode, withInterrupt } from '#lib/process/exit';
import type { ServiceJson, TaskJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { NotYet, until } from '#services/shared/client/wait';
import { slotOf } from '#services/workflows/deploy/wait/convergence';
import { Display } from '#services/workflows/deploy/wait/display';
import { patient, writeOnce } from '#services/workflows/deploy/wait/elections';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { waitTimeoutOption } from '../wait-option.ts';

/** Enough for the stop of a database and an election. Some programs never elect by themselves. */
const electionMsMax = 120_000;

/** Resolves to the task that has taken over from `former`. */
async function awaitPrimary(
  context: Context,
  { ID, Spec }: ServiceJson,
  former: TaskJson,
  flags: WaitFlags,
): Promise<TaskJson> {
  const client = patient(context, flags).client();
  const limitMs = flags.waitTimeout ?? electionMsMax;
  const look = async (): Promise<TaskJson | NotYet> => {
    const { PrimaryStatus } = await client.get<ServiceJson>(path`/services/${ID}`);
    const id = PrimaryStatus?.TaskID ?? former.ID;
    if (id !== former.ID) return client.get<TaskJson>(path`/tasks/${id}`);
    const advice = `"shoal service logs ${Spec.Name}" may say why`;
    return new NotYet(`service ${Spec.Name} has not elected another primary yet: ${advice}`);
  };
  const atInterrupt = (): never => {
    context.note(`The switchover goes on: "shoal service ps ${Spec.Name}" shows how far.\n`);
    throw new Exit(interruptedCode);
  };
  return withInterrupt(context, (interrupted) =>
    until(context, { limitMs, pace: 'quick', interrupted, atInterrupt }, look),
  );
}

async function switchOver(context: Context, name: string, flags: WaitFlags): Promise<void> {
  const client = patient(context, flags).client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  const task = service.PrimaryStatus?.TaskID ?? '';
  // The task may be gone soon after its stop.
  const former = task === '' ? undefined : await client.get<TaskJson>(path`/tasks/${task}`);
  const route = path`/shoal/v1/services/${service.ID}/switchover`;
  await writeOnce(() => client.post(route, { query: { task } }));
  context.print(`${name}\n`);
  if (flags.detach === true || former === undefined) return;
  const nameOf = (one: TaskJson): string => `${service.Spec.Name}.${slotOf(service, one)}`;
  const display = new Display(context, flags.quiet === true);
  display.show(`${nameOf(former)} stops, so that another task takes over`);
  const next = await awaitPrimary(context, service, former, flags).finally(() => display.leave());
  if (nameOf(next) === nameOf(former)) {
    const advice = "The database has not elected another member; use the database's own tools";
    throw new Error(`${nameOf(former)} has restarted, and is the primary again. ${advice}`);
  }
  display.end(`${nameOf(next)} is the primary`);
  await waitFor(context, [{ id: service.ID, name, isDependency: true }], flags);
}

export function addSwitchoverCommand(service: ShoalCommand, context: Context): void {
  service
    .command('switchover')
    .summary('Make a database elect another primary')
    .description(
      'Restart the primary of a database, so that another task takes over. The routes that need ' +
        'the database hold their requests meanwhile.',
    )
    .argument('<service>')
    .option('-d, --detach', 'Do not wait for the new primary')
    .option('-q, --quiet', 'Do not show progress')
    .addOption(waitTimeoutOption())
    .examples('shoal service switchover shop_db')
    .action((name: string, flags: WaitFlags) => switchOver(context, name, flags));
}
