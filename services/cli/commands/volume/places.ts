/** `shoal volume use` and `abandon`: change which data replicas use. */
import { path } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { notEmpty } from '../not-empty.ts';

interface LeftJson {
  readonly Replicas: readonly string[];
  readonly Volumes: readonly string[];
  readonly Hostname: string;
}

async function use(
  context: Context,
  name: string,
  { node, from }: { node: string; from?: string },
): Promise<void> {
  const body = { Node: node, From: from };
  const { Replicas, Volumes, Hostname } = await context
    .client()
    .post<LeftJson>(path`/shoal/v1/volumes/${name}/use`, { body });
  for (const replica of Replicas) {
    context.print(
      `${replica} now uses ${Volumes.join(', ')} on node ${node} instead of ${Hostname}.\n`,
    );
  }
}

async function abandon(context: Context, name: string, { from }: { from?: string }): Promise<void> {
  const body = { From: from };
  const { Replicas, Volumes, Hostname } = await context
    .client()
    .post<LeftJson>(path`/shoal/v1/volumes/${name}/abandon`, { body });
  for (const replica of Replicas) {
    context.print(`${replica} may start without ${Volumes.join(', ')} of node ${Hostname}.\n`);
  }
}

const volumeOrFolder = 'Name of a volume, or path of a folder on the node';

export function addPlaces(volume: ShoalCommand, context: Context): void {
  volume
    .command('use')
    .summary('Send a replica to the volume or folder of another node')
    .description(
      'Send the replicas of a volume to another node that has a volume of that name, and replace ' +
        'their tasks. For the folder of a bind mount, stop the replicas and copy the folder first. ' +
        'Nothing is copied or deleted. The command does not wait for the new tasks.',
    )
    .argument('<volume>', volumeOrFolder)
    .requiredOption('--node <node>', 'Node that has the data', notEmpty)
    .option('--from <node>', 'Node to leave; needed unless it is down or removed', notEmpty)
    .examples('shoal volume use db --node worker1 --from worker2')
    .action((name: string, flags: { node: string; from?: string }) => use(context, name, flags));
  volume
    .command('abandon')
    .summary('Let a replica start without the data that it waits for')
    .description(
      'Let the tasks that wait for a volume or folder start on another node, without its data. ' +
        'Nothing is deleted. The command does not wait for the tasks.',
    )
    .argument('<volume>', volumeOrFolder)
    .option('--from <node>', 'Host name of its node, if tasks wait for several', notEmpty)
    .examples('shoal volume abandon db', 'shoal volume abandon /srv/db --from worker2')
    .action((name: string, flags: { from?: string }) => abandon(context, name, flags));
}
