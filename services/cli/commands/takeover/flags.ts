/** The flags that the commands of a takeover share. */
import { Option } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { SshFlags } from '../node/through-ssh.ts';

export const defaultDockerHost = 'unix:///var/run/docker.sock';
/** Shoal's managers listen here while Docker's have 2377. */
export const defaultTakeoverPort = 2378;

/** Where Docker is. Each is undefined unless the operator has given it. */
export interface DockerFlags {
  readonly dockerHost?: string;
  readonly dockerRoot?: string;
  readonly unlockKeyFile?: string;
}

export interface StartFlags extends DockerFlags, SshFlags {
  readonly ssh?: string;
  readonly port?: string;
}

export interface DiscardFlags {
  readonly discardAnonymousVolumes?: boolean;
}

export interface FormatFlags {
  readonly format?: 'json';
}

export type ReportFlags = DockerFlags & DiscardFlags & FormatFlags;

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
