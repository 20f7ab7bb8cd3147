/** `shoal node add`: installs shoald on another machine and joins it, through ssh. */

import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { sh } from '#lib/process/script';
import type { SwarmJson } from '#services/shared/api-types/cluster';
import {
  readManagers,
  runThroughSsh,
  type SshFlags,
} from '#services/workflows/context/through-ssh';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { availabilityOption } from '../swarm.ts';
import { withSshOptions } from './ssh-options.ts';

const line = sh`$sudo shoal swarm join --token "$token" --availability "$availability" $managers </dev/null`;

interface AddFlags extends SshFlags {
  readonly manager?: boolean;
  readonly availability: string;
}

async function add(context: Context, target: string, flags: AddFlags): Promise<void> {
  const client = context.client();
  const { JoinTokens } = await client.get<SwarmJson>('/swarm');
  const token = flags.manager === true ? JoinTokens.Manager : JoinTokens.Worker;
  const values = { token, managers: await readManagers(client), availability: flags.availability };
  if (await runThroughSsh(context, target, { values, line }, flags)) return;
  throw new Exit(1, new Error(`${target} was not added: see above`));
}

export function addCommand(context: Context): Command {
  const command = new ShoalCommand('add')
    .description('Join another machine through ssh, and install Shoal there first if asked')
    .argument('<user@host>', 'Where to log in: root, or a user with sudo and no password for it')
    .option('--manager', 'Join it as a manager')
    .addOption(availabilityOption().default('active'));
  return withSshOptions(command)
    .examples(
      'shoal node add root@192.168.1.12',
      'shoal node add --package shoal_VERSION_amd64.deb admin@192.168.1.12',
    )
    .action((target: string, flags: AddFlags) => add(context, target, flags));
}
