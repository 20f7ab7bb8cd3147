/** `shoal stack stats`: what the services of one stack or of all use. */
import { Option } from 'commander';
import { humanMemory } from '#lib/text/memory';
import { compareNatural } from '#lib/text/natural';
import type { StackStatsJson } from '#services/shared/api-types/tasks';
import { checkStackName } from '#services/workflows/deploy/stack/objects';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { formatOption } from '../../output/format-option.ts';
import { usageHeads, usageRow } from '../container/usage-table.ts';
import { type WatchFlags, watchUsage } from '../container/usage-watch.ts';

type Sum = StackStatsJson['Services'][number];

const sortFields = { memory: 'Memory', cpu: 'CpuNanoseconds' } as const;

interface StatsFlags extends WatchFlags {
  readonly sort: keyof typeof sortFields;
}

function rowOf({ Name, Tasks, Measured, Usage }: Sum): readonly string[] {
  const cells = [...usageRow(Usage)];
  if (Usage?.MemoryLimit === 0) cells.splice(1, 2, `${humanMemory(Usage.Memory)} / --`, '--');
  return [Name, Measured === Tasks ? String(Tasks) : `${Measured} of ${Tasks}`, ...cells];
}

async function stats(
  context: Context,
  stack: string | undefined,
  flags: StatsFlags,
): Promise<void> {
  if (stack !== undefined) checkStackName(stack);
  const sizeOf = ({ Usage }: Sum): number => Usage?.[sortFields[flags.sort]] ?? -1;
  await watchUsage(context, '/shoal/v1/stats', { stack }, flags, {
    heads: ['NAME', 'TASKS', ...usageHeads],
    itemsOf: ({ Services }: StackStatsJson) =>
      Services.toSorted((a, b) => sizeOf(b) - sizeOf(a) || compareNatural(a.Name, b.Name)),
    rowOf,
  });
}

export function addStatsCommand(stack: ShoalCommand, context: Context): void {
  const sort = new Option('--sort <string>', 'Show first the services that use the most of this');
  stack
    .command('stats')
    .summary('Watch the CPU, memory, network and disk use of services')
    .description(
      'Watch the CPU, memory, network and disk use of the services of a stack, or of all services. ' +
        "Each row has the sums of a service's tasks.",
    )
    .argument('[stack]')
    .addOption(formatOption('How to print the samples; JSON has a line for each service'))
    .option('--no-stream', 'Print one sample and exit')
    .addOption(sort.choices(Object.keys(sortFields)).default('memory'))
    .examples('shoal stack stats --no-stream', 'shoal stack stats --sort cpu shop')
    .action((name: string | undefined, flags: StatsFlags) => stats(context, name, flags));
}
