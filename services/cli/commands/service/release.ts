/** `service promote` and `service abort`: end a step of a release, or the release. */

import type { Command } from 'commander';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { path } from '#services/shared/client/api';
import { isUnderWay } from '#services/shared/service-spec/release-text';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import { showWarnings } from '#services/workflows/deploy/service/send';
import { type WaitFlags, waitFor } from '#services/workflows/deploy/wait/wait';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { confirmReturn } from './confirm-return.ts';
import { agreeToChange } from './consent.ts';

interface ReleaseFlags extends WaitFlags, ConsentFlags {
  readonly revision?: string;
}

async function change(
  context: Context,
  verb: 'promote' | 'abort',
  name: string,
  flags: ReleaseFlags,
): Promise<void> {
  if (flags.revision === '') throw new Error('--revision needs the number of a revision');
  const client = context.client();
  const service = await client.get<ServiceJson>(path`/services/${name}`);
  const { ID: id, ReleaseStatus: seen, PreviousSpec: stable } = service;
  const returns = verb === 'abort' && stable !== undefined && isUnderWay(seen);
  const remember = returns ? await agreeToChange(context, flags, service, stable) : undefined;
  const revision = flags.revision ?? seen?.Revision.toString();
  // If the step's time ends at this moment, the next step must not be promoted instead.
  const step = verb === 'promote' && seen?.State === 'holding' ? String(seen.Step) : undefined;
  const query = { revision, step };
  showWarnings(
    context,
    await client.post<object>(path`/shoal/v1/services/${id}/${verb}`, { query }),
  );
  await remember?.();
  context.print(`${name}\n`);
  const goal = verb === 'abort' ? { isRollback: true } : { promoted: seen };
  await waitFor(context, [{ id, name, ...goal }], flags);
  if (returns) await confirmReturn(context, service, stable, flags);
}

export function addReleaseCommands(service: ShoalCommand, context: Context): void {
  const add = (verb: 'promote' | 'abort', description: string, waitsFor: string): Command => {
    return service
      .command(verb)
      .description(description)
      .argument('<service>')
      .option('--revision <number>', 'Fail unless the release is that of this revision')
      .option('-d, --detach', `Do not wait for ${waitsFor}`)
      .option('-q, --quiet', 'Do not show progress')
      .addOption(waitTimeoutOption())
      .examples(`shoal service ${verb} web`, `shoal service ${verb} --revision 4 web`)
      .action((name: string, flags: ReleaseFlags) => change(context, verb, name, flags));
  };
  add('promote', 'End the current step of a release', 'the next manual step, or the end');
  add('abort', 'Abort a release and return to the stable tasks', 'the service to converge').option(
    '-y, --yes',
    'Go on even if that risks data or opens access',
  );
}
