/** `shoal volume`: manages the volumes of the swarm. `create` and `prune` act on this node. */

import type { Command } from 'commander';
import { parsePairs } from '#lib/text/units';
import type { VolumeJson } from '#services/shared/api-types/node';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { changeEach } from '../each.ts';
import { type PruneFlags, pruneVolumes } from '../image/prune.ts';
import { addInspect } from '../inspect.ts';
import { notEmpty } from '../not-empty.ts';
import { addArchives } from './archive.ts';
import { callOnVolume, inspectVolume } from './find.ts';
import { type ListFlags, listVolumes } from './list.ts';
import { addMoves } from './move.ts';
import { addPlaces } from './places.ts';
import { addRecover } from './recover.ts';

interface CreateFlags {
  readonly driver: string;
  readonly opt: readonly string[];
  readonly label: readonly string[];
}

async function create(
  context: Context,
  name: string | undefined,
  { driver, opt, label }: CreateFlags,
): Promise<void> {
  const body = {
    Name: name ?? '',
    Driver: driver,
    DriverOpts: parsePairs(opt),
    Labels: parsePairs(label),
  };
  const volume = await context.client().post<VolumeJson>('/volumes/create', { body });
  context.print(`${volume.Name}\n`);
}

interface RemoveFlags {
  readonly force?: boolean;
  readonly node?: string;
}

async function remove(
  context: Context,
  names: string[],
  { force, node }: RemoveFlags,
): Promise<void> {
  await changeEach(context, names, (name) =>
    callOnVolume(name, node, (route) => context.client().delete(route, { force, node })),
  );
}

export function volumeCommand(context: Context): Command {
  const volume = new ShoalCommand('volume').description('Manage volumes');
  volume
    .command('create')
    .description('Create a volume')
    .argument('[name]')
    .option('-d, --driver <string>', 'Volume driver (local)', 'local')
    .listOption('-o, --opt <map>', 'Driver options (type, device, o)')
    .listOption('--label <list>', 'Set a label on the volume (KEY=VALUE)')
    .examples('shoal volume create --label team=web data')
    .action((name: string | undefined, flags: CreateFlags) => create(context, name, flags));
  volume
    .command('ls')
    .alias('list')
    .description(
      'List volumes. A manager lists the named volumes of all nodes, and a worker its own volumes',
    )
    .option('--local', 'Only list the volumes of this node')
    .option('-q, --quiet', 'Print only the names of the volumes')
    .listOption(
      '-f, --filter <filter>',
      'Show only matches (driver, name; all nodes: node; this node: dangling, label)',
    )
    .option('--format <string>', 'Print as "table", as "json" or through a template')
    .examples('shoal volume ls --filter node=w1', 'shoal volume ls --local --filter dangling=true')
    .action((flags: ListFlags) => listVolumes(context, flags));
  const inspect: Command = addInspect(volume, context, (name) =>
    inspectVolume(context, name, inspect.opts<{ node?: string }>().node),
  )
    .description('Show the settings and state of volumes, on whichever node they are')
    .option('--node <node>', 'Node that has the volumes, if several have those names', notEmpty)
    .argument('<volume...>')
    .examples("shoal volume inspect --format '{{.Mountpoint}}' data");
  volume
    .command('rm')
    .alias('remove')
    .description('Remove volumes that no container uses')
    .argument('<volume...>')
    .option('-f, --force', 'Ignore volumes that are not found')
    .option('--node <node>', 'Node that has the volumes (default this node)', notEmpty)
    .examples('shoal volume rm data', 'shoal volume rm --node w1 data')
    .action((names: string[], flags: RemoveFlags) => remove(context, names, flags));
  volume
    .command('prune')
    .description('Remove unused volumes')
    .option('-a, --all', 'Also remove unused volumes that have a name')
    .option('-f, --force', 'Go ahead without asking')
    .option('-y, --yes', 'The same as --force')
    .listOption('--filter <filter>', 'Select volumes (label, label!)')
    .examples('shoal volume prune --all')
    .action((flags: PruneFlags) => pruneVolumes(context, flags));
  addArchives(volume, context);
  addMoves(volume, context);
  addRecover(volume, context);
  addPlaces(volume, context);
  return volume;
}
