/** The commands that read Compose files: `shoal stack deploy` and `config`. */

import { renderProject } from '#services/shared/compose/render';
import { withRelativePaths } from '#services/workflows/deploy/paths/rewrite';
import { type ComposeFlags, readStack } from '#services/workflows/stack-files/compose-files';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { formatOption } from '../../output/format-option.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { type DeployCommandFlags, deploy } from './deploy.ts';
import { addPlanOptions, withJournal } from './progress.ts';

/** The options that say which files to read, and how. */
function addComposeCommand(stack: ShoalCommand, name: string): ShoalCommand {
  return stack
    .command(name)
    .listOption(
      '-c, --compose-file <path>',
      'Compose file to read (default compose.yml, "-" is STDIN); later files change earlier ones',
    )
    .option('--decrypt', 'Decrypt the files that sops or age has encrypted, with your key')
    .listOption('--env-file <path>', 'Read variables for the Compose files from a file')
    .listOption('--profile <name>', 'Include the services of a profile, or "*" for all');
}

export function addComposeCommands(stack: ShoalCommand, context: Context): void {
  addPlanOptions(addComposeCommand(stack, 'deploy'))
    .alias('up')
    .description('Create or update the services that Compose files describe')
    .argument('<stack>')
    .option('--build', 'Build the images of services with "build" first')
    .option('--carry-paths', 'Send what relative mounts name to the nodes, now and in later runs')
    .option('--commit <id>', 'Name the version (default: the Git commit of the files)')
    .option('-d, --detach', 'Do not wait for the services to converge')
    .option('--dry-run', 'Only check the files with the daemon, and print what would change')
    .addOption(formatOption('With --dry-run: how to print the plan'))
    .option('--prune', 'Remove services and other objects that the files no longer contain')
    .option('-q, --quiet', 'Do not show progress')
    .option('--rebuild-parts', 'With --build: also give running services of parts a new image')
    .option(
      '--resolve-image <string>',
      'Ask the registry for the digests of images: "always", "changed" or "never"',
      'always',
    )
    .option('--rollback-on-failure', 'Return all services to the previous deployment if one fails')
    .addOption(waitTimeoutOption())
    .option('--with-registry-auth', 'Send the credentials of "docker login" to the nodes')
    .examples(
      'shoal stack deploy shop',
      'shoal stack deploy --carry-paths shop',
      'shoal stack deploy -c compose.yml --build shop',
      'shoal stack deploy -c compose.yml -c production.yml --prune shop',
    )
    .action((name: string, flags: DeployCommandFlags) =>
      withJournal(context, name, (own) => deploy(own, name, flags)),
    );
  addComposeCommand(stack, 'config')
    .description('Print the Compose files merged, with variables filled in')
    .examples('shoal stack config -c compose.yml -c production.yml')
    .action(async (flags: ComposeFlags) => {
      const { loaded } = await readStack(context, flags);
      const { project, options } = loaded;
      context.print(
        renderProject(options.carry_paths ? withRelativePaths(loaded) : project, options),
      );
    });
}
