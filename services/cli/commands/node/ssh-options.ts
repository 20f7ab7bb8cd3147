/** The options of commands that reach other machines through ssh. */
import type { ShoalCommand } from '../../command.ts';

export function withSshOptions(command: ShoalCommand): ShoalCommand {
  return command
    .option('--package <file>', 'Package to install there: a .deb, or a .tgz of npm')
    .listOption('--ssh-option <list>', 'Option for ssh, as in its configuration file');
}
