/** `shoal service erase-logs`. */
import type { ErasedLogsJson } from '#services/shared/api-types/logs';
import { path } from '#services/shared/client/api';
import type { ConsentFlags } from '#services/workflows/deploy/gate';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { requireConsent } from '../../terminal/consent.ts';

const stateTexts = {
  erased: 'erased',
  empty: 'nothing to erase',
  pending: 'not erased yet',
  kept: 'not erased',
  removed: 'not reached',
} as const;

async function eraseLogs(context: Context, name: string, flags: ConsentFlags): Promise<void> {
  const Text = `All that ${name} has logged so far would be erased, also by earlier services of that name`;
  await requireConsent(context, flags, [
    { Kind: 'logs-erased', Name: name, Text, Remedy: '', Harm: 'data' },
  ]);
  const url = path`/shoal/v1/services/${name}/logs`;
  const { Places } = await context.client().delete<ErasedLogsJson>(url);
  for (const { Name, State, Reason } of Places) {
    context.print(`${Name}: ${stateTexts[State]}${Reason && `: ${Reason}`}\n`);
  }
  if (Places.some(({ State }) => State === 'kept')) {
    throw new Error('some logs were not erased: remove the cause, and run this command again');
  }
  if (Places.some(({ State }) => State === 'pending')) {
    throw new Error('some logs are not erased yet: those nodes erase them as soon as they can');
  }
}

export function addEraseLogsCommand(service: ShoalCommand, context: Context): void {
  service
    .command('erase-logs')
    .description('Erase all that a service has logged so far, such as a password')
    .argument('<service>', 'The name or ID of a service, which may have been removed')
    .option('-y, --yes', 'Go on without asking')
    .examples('shoal service erase-logs shop_web')
    .action((name: string, flags: ConsentFlags) => eraseLogs(context, name, flags));
}
