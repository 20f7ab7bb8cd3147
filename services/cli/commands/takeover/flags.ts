/** The flags that the commands of a takeover share. */

import { Option } from 'commander';
import { defaultDockerHost } from '#services/takeover/flags';
import { ShoalCommand } from '../../command.ts';

/** Returns a command with `--docker-host` and `--docker-root`. */
export function dockerCommand(name: string): ShoalCommand {
  return new ShoalCommand(name)
    .addOption(
      new Option('--docker-host <url>', 'Socket of the Docker Engine on this machine').default(
        undefined,
        defaultDockerHost,
      ),
    )
    .option('--docker-root <directory>', "Docker's data directory, if the Engine does not tell it");
}

export function unlockKeyOption(): Option {
  return new Option('--unlock-key-file <file>', 'File with the unlock key of a locked swarm');
}

export function formatOption(): Option {
  return new Option('--format <string>', 'Print in this format').choices(['json']);
}
