/** `takeover start` and `takeover join`: bring Shoal up beside Docker on each node. */

import { type Command, Option } from 'commander';
import { type DockerFlags, defaultTakeoverPort, type StartFlags } from '#services/takeover/flags';
import type { Context } from '../../context.ts';
import { withSshOptions } from '../node/ssh-options.ts';
import { dockerCommand, unlockKeyOption } from './flags.ts';
import { loadTakeover, takeoverContext } from './load.ts';

export function startCommand(context: Context): Command {
  const port = new Option('--port <number>', "Port of Shoal's managers until `finish`");
  const command = dockerCommand('start')
    .description(
      'Import the swarm without starting its services in Shoal, and join the other nodes',
    )
    .addOption(unlockKeyOption())
    .addOption(port.default(undefined, String(defaultTakeoverPort)))
    .option('--ssh <user>', 'Log in to the other nodes as root, or as a user with sudo');
  return withSshOptions(command)
    .examples('shoal takeover start', 'shoal takeover start --ssh admin --package shoal.deb')
    .action(async (flags: StartFlags) =>
      (await loadTakeover()).start(takeoverContext(context), flags),
    );
}

export function joinCommand(context: Context): Command {
  return dockerCommand('join')
    .description("Join this node to a takeover, with its Docker Engine's node id")
    .argument('<host:port>', 'The address that `shoal takeover start` has printed')
    .addOption(unlockKeyOption())
    .examples('shoal takeover join 192.168.1.11:2378')
    .action(async (address: string, flags: DockerFlags) =>
      (await loadTakeover()).join(takeoverContext(context), address, flags),
    );
}
