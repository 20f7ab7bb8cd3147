/** The options of `shoal cluster restore` that make it a rebuild or a rehearsal. */

import { ownMachine } from '#model/rebuild/record';
import type { RebuildFlags } from '#services/workflows/rebuild/flags';
import type { ShoalCommand } from '../command.ts';
import { withSshOptions } from './node/ssh-options.ts';
import { waitTimeoutOption } from './wait-option.ts';

/** Throws if a flag that only a rebuild has would be ignored. */
export function isRebuild(flags: RebuildFlags): boolean {
  if (flags.replace.length > 0 || flags.rehearse === true || flags.dryRun === true) return true;
  const others = [
    flags.allowEmpty,
    flags.package,
    flags.waitTimeout,
    ...flags.skipVolume,
    ...flags.sshOption,
  ];
  if (others.every((flag) => flag === undefined)) return false;
  throw new Error(
    '--allow-empty, --skip-volume, --wait-timeout, --package and --ssh-option need --replace or --rehearse',
  );
}

export function addRebuildOptions(command: ShoalCommand): ShoalCommand {
  command
    .listOption(
      '--replace <list>',
      `Rebuild the swarm, with this machine for a former node (NODE=ssh://USER@HOST, NODE=${ownMachine})`,
    )
    .option('--rehearse', 'Rebuild a copy of the swarm that changes nothing outside itself')
    .option('--dry-run', 'Only show the plan of a rebuild')
    .option('--allow-empty', 'In a rebuild, start volumes empty if they have no backup')
    .listOption('--skip-volume <list>', 'In a rebuild, neither restore nor load this volume')
    .addOption(waitTimeoutOption());
  return withSshOptions(command);
}
