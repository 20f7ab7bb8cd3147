/** The options of `shoal cluster restore` that make it a rebuild or a rehearsal. */
import { ownMachine } from '#proto/model/rebuild';
import type { SshFlags } from '#services/terminal/through-ssh';
import type { ShoalCommand } from '../../command.ts';
import type { TargetFlags } from '../cluster-from-target.ts';
import { withSshOptions } from '../node/ssh-options.ts';
import { waitTimeoutOption } from '../wait-option.ts';

export interface RebuildFlags extends TargetFlags, SshFlags {
  readonly replace: readonly string[];
  readonly rehearse?: boolean;
  readonly dryRun?: boolean;
  readonly allowEmpty?: boolean;
  readonly yes?: boolean;
  readonly skipVolume: readonly string[];
  /** In milliseconds. */
  readonly waitTimeout?: number;
}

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

/** The machines, by the name of the former node. */
export function machinesOf({ replace }: RebuildFlags): Record<string, string> {
  const machines = new Map<string, string>();
  for (const text of replace) {
    const [, name = '', machine = ''] = /^([^=\s]+)=(\S+)$/.exec(text) ?? [];
    if (machine === '' || (machine.includes('@') && !machine.startsWith('ssh://'))) {
      const forms = `NODE=ssh://USER@HOST, NODE=${ownMachine}, or NODE=NAME for a machine that has joined`;
      throw new Error(`invalid --replace ${text}: write ${forms}`);
    }
    if (machines.has(name)) throw new Error(`--replace names node ${name} twice`);
    machines.set(name, machine);
  }
  return Object.fromEntries(machines);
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
