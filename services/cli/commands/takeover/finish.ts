/** `shoal takeover finish` */

import type { Command } from 'commander';
import type { DockerFlags } from '#services/takeover/flags';
import type { Context } from '../../context.ts';
import { dockerCommand } from './flags.ts';
import { loadTakeover, takeoverContext } from './load.ts';

export function finishCommand(context: Context): Command {
  return dockerCommand('finish')
    .description('Disable the Docker Engines, and take their port and socket; deletes no data')
    .option('-y, --yes', 'Go ahead without asking')
    .examples('shoal takeover finish')
    .action(async (flags: DockerFlags & { readonly yes?: boolean }) =>
      (await loadTakeover()).finish(takeoverContext(context), flags),
    );
}
