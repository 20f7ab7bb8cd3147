/** `shoal node drain`. */

import { Option } from 'commander';
import { type DrainFlags, drainNode } from '#services/workflows/drain/drain';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { withQuestions } from '../../terminal/consent.ts';
import { resolveNode } from './find.ts';

export function addDrain(node: ShoalCommand, context: Context): void {
  node
    .command('drain')
    .summary('Move the tasks and volumes off a node')
    .description(
      'Move the tasks and the volumes of services off a node, and wait until they run elsewhere. ' +
        'A task runs until its replacement is ready or its volumes are copied. One that cannot ' +
        'leave keeps running, and the command fails. Run it again to repeat moves that have failed. ' +
        'If files in folders or anonymous volumes would stay behind, it asks first.',
    )
    .argument('<node>', 'ID or hostname, or "self" for this node')
    .option('-d, --detach', 'Do not wait for the node to become empty')
    .option('--keep-volumes', 'Move no volumes, and let the tasks that use them run on')
    .option('-q, --quiet', 'Do not show progress')
    .addOption(new Option('--stop-tasks', 'Stop the tasks that do not leave').conflicts('detach'))
    .option('-y, --yes', 'Go on although tasks leave files behind')
    .examples('shoal node drain worker1')
    .action(async (name: string, flags: DrainFlags) =>
      drainNode(withQuestions(context), await resolveNode(context.client(), name), flags),
    );
}
