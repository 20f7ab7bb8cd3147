/** `service rollback`: to the last spec that has worked, or to any revision that is kept. */

import { visible } from '#lib/text/visible';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { RollbackJson } from '#services/shared/api-types/history';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { path, unlessRefused } from '#services/shared/client/api';
import { changeText } from '#services/shared/service-spec/changes';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { withoutImage } from '#services/workflows/deploy/history/reach';
import { warnOfNewerData } from '#services/workflows/deploy/service/newer-data';
import { showWarnings } from '#services/workflows/deploy/service/send';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { rollback } from './change.ts';
import { confirmReturn } from './confirm-return.ts';
import { agreeToChange } from './consent.ts';

interface RollbackFlags extends WaitFlags, ConsentFlags {
  readonly to?: string;
  readonly dryRun?: boolean;
  readonly keepReplicas?: boolean;
  readonly replaceMissing?: boolean;
}

function printChanges(context: Context, { Changes }: RollbackJson): void {
  for (const change of Changes) context.print(`${visible(changeText(change))}\n`);
}

async function preview(context: Context, name: string): Promise<void> {
  const query = { dryRun: 'true' };
  const url = path`/shoal/v1/services/${name}/rollback`;
  const answer = await context.client().post<RollbackJson>(url, { query });
  if (answer.Revision) context.note(`${name} would return to revision ${answer.Revision}\n`);
  printChanges(context, answer);
  showWarnings(context, answer);
}

async function run(context: Context, name: string, flags: RollbackFlags): Promise<void> {
  const { to, dryRun = false, keepReplicas = false, replaceMissing = false } = flags;
  if (to === undefined) {
    if (keepReplicas || replaceMissing)
      throw new Error('--keep-replicas and --replace-missing need --to REVISION');
    return dryRun ? preview(context, name) : rollback(context, name, flags);
  }
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  const { ID } = service;
  const revision = path`/shoal/v1/services/${ID}/history/${to}`;
  // The rollback itself says why a revision or its spec is missing.
  const reading = client.get<{ Spec?: ServiceSpecJson }>(revision);
  const { Spec } = (await unlessRefused(reading, 400, 404, 501)) ?? {};
  const specs = Spec ? [Spec] : [];
  if ((await withoutImage(client, specs)).length > 0) {
    const advice = 'choose a later one, or deploy the earlier sources with --build';
    throw new Error(`no node that is up has the image of revision ${to}: ${advice}`);
  }
  const remember = Spec && (await agreeToChange(context, flags, service, Spec));
  const query = {
    to,
    dryRun: String(dryRun),
    keepReplicas: String(keepReplicas),
    replaceMissing: String(replaceMissing),
  };
  const answer = await client.post<RollbackJson>(path`/shoal/v1/services/${ID}/rollback`, {
    query,
  });
  await remember?.();
  if (answer.Unchanged === true) {
    context.note(`${name} has the spec of revision ${to} already\n`);
  } else if (dryRun) {
    printChanges(context, answer);
  } else {
    context.print(`${name}\n`);
  }
  showWarnings(context, answer);
  if (answer.Changes.some(({ Field }) => /^(Secrets|Configs)\./.test(Field)))
    await warnOfNewerData(context, specs);
  if (dryRun) return;
  const isUnchanged = answer.Unchanged === true;
  await waitFor(context, [{ id: ID, name, isRollback: true, isUnchanged }], flags);
  await confirmReturn(context, service, Spec, flags);
}

export function addRollbackCommand(service: ShoalCommand, context: Context): void {
  service
    .command('rollback')
    .description('Return a service to the last spec that worked, or to a revision')
    .argument('<service>')
    .option('--to <revision>', 'Restore this revision, even if it has failed')
    .option('--dry-run', 'Only show what would change')
    .option('--keep-replicas', 'With --to: keep the current number of replicas')
    .option('--replace-missing', 'With --to: find removed secrets, configs and networks by name')
    .option('-d, --detach', 'Do not wait for the service to converge')
    .option('-q, --quiet', 'Do not show progress')
    .option('-y, --yes', 'Go on even if that risks data or opens access')
    .addOption(waitTimeoutOption())
    .examples('shoal service rollback web', 'shoal service rollback --to 3 --keep-replicas web')
    .action((name: string, flags: RollbackFlags) => run(context, name, flags));
}
