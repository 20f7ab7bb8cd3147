/** `shoal stats` and `update`: what containers of this node use, and their limits. */

import type { Command } from 'commander';
import { sum } from '#lib/collections';
import { shortId } from '#lib/text/human';
import { msPerSecond } from '#lib/time-units';
import type { ContainerStatsJson } from '#services/shared/api-types/node';
import type { UsageJson } from '#services/shared/api-types/tasks';
import { path } from '#services/shared/client/api';
import { delay } from '#services/shared/client/wait';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { printTable } from '../../terminal/table.ts';
import { forEachName } from '../each.ts';
import { addHostFlags, changeableFlags, hostFieldsOf } from './host-flags.ts';
import { parseRestart } from './request.ts';
import { clearScreen, usageHeads, usageRow } from './usage-table.ts';

/** Undefined while the container does not run. */
function usageOf(stats: ContainerStatsJson): UsageJson | undefined {
  const { current } = stats.pids_stats;
  if (current === undefined) return undefined;
  const elapsedMs = Math.max(1, Date.parse(stats.read) - Date.parse(stats.preread));
  const cpuNs = stats.cpu_stats.cpu_usage.total_usage - stats.precpu_stats.cpu_usage.total_usage;
  const { usage = 0, limit = 0, stats: details = {} } = stats.memory_stats;
  // Files that the kernel can drop at once.
  const cached = details.total_inactive_file ?? details.inactive_file ?? 0;
  const interfaces = Object.values(stats.networks ?? {});
  const io = stats.blkio_stats.io_service_bytes_recursive ?? [];
  const ioOf = (wanted: string): number =>
    sum(io.filter(({ op }) => op === wanted).map(({ value }) => value));
  return {
    CpuNanoseconds: (cpuNs / elapsedMs) * msPerSecond,
    Memory: cached < usage ? usage - cached : usage,
    MemoryLimit: limit,
    Received: sum(interfaces.map(({ rx_bytes }) => rx_bytes)),
    Sent: sum(interfaces.map(({ tx_bytes }) => tx_bytes)),
    Read: ioOf('read'),
    Written: ioOf('write'),
    Processes: current,
  };
}

interface StatsFlags {
  readonly all?: boolean;
  readonly stream: boolean;
  readonly trunc: boolean;
}

async function stats(context: Context, names: readonly string[], flags: StatsFlags): Promise<void> {
  const client = context.client();
  const query = { all: flags.all };
  const isLive = flags.stream && context.console().size() !== undefined;
  // Undefined if the container was removed since it was listed.
  const readStats = (id: string): Promise<ContainerStatsJson | undefined> =>
    client.find(path`/containers/${id}/stats`, { stream: 'false' });
  do {
    const ids =
      names.length > 0
        ? names
        : (await client.get<{ Id: string }[]>('/containers/json', query)).map(({ Id }) => Id);
    // Each answer takes a second, because it compares two samples.
    const found = await Promise.all(ids.map(readStats));
    const missing = names.find((_name, index) => found[index] === undefined);
    if (missing !== undefined) throw new Error(`No such container: ${missing}`);
    const rows = found.flatMap((each) =>
      each === undefined
        ? []
        : [[shortId(each.id, !flags.trunc), each.name.slice(1), ...usageRow(usageOf(each))]],
    );
    if (isLive) context.print(clearScreen);
    printTable(context, ['CONTAINER ID', 'NAME', ...usageHeads], rows, flags);
    if (ids.length === 0) await delay(context, msPerSecond);
  } while (flags.stream);
}

interface UpdateFlags {
  readonly restart?: string;
}

/** Only what is to change. */
function updateBody(flags: UpdateFlags): Readonly<Record<string, unknown>> {
  return {
    ...hostFieldsOf(flags),
    RestartPolicy: flags.restart === undefined ? undefined : parseRestart(flags.restart),
  };
}

async function update(
  context: Context,
  names: readonly string[],
  flags: UpdateFlags,
): Promise<void> {
  const body = updateBody(flags);
  if (Object.values(body).every((value) => value === undefined)) {
    throw new Error('name at least one setting to change: see "shoal update --help"');
  }
  await forEachName(names, async (name) => {
    const { Warnings } = await context
      .client()
      .post<{ Warnings?: string[] | null }>(path`/containers/${name}/update`, { body });
    for (const warning of Warnings ?? []) context.note(`${warning}\n`);
    context.print(`${name}\n`);
  });
}

export function resourceCommands(context: Context): Command[] {
  const watching = new ShoalCommand('stats')
    .description('Watch the CPU, memory, network and disk use of containers')
    .argument('[container...]')
    .option('-a, --all', 'Include containers that do not run')
    .option('--no-stream', 'Print one sample and exit')
    .option('--no-trunc', 'Show long values in full')
    .examples('shoal stats --no-stream')
    .action((names: string[], flags: StatsFlags) => stats(context, names, flags));
  const updating = new ShoalCommand('update')
    .description('Change the limits or the restart policy of containers')
    .argument('<container...>')
    .option('--restart <string>', 'Restart policy: no, always, unless-stopped, on-failure[:n]')
    .examples('shoal update --memory 1g --restart unless-stopped db')
    .action((names: string[], flags: UpdateFlags) => update(context, names, flags));
  addHostFlags(updating, changeableFlags);
  return [watching, updating];
}
