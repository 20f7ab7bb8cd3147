/** What the user can set in a rebuild or a rehearsal. */

import { ownMachine } from '#model/rebuild/record';
import type { SshFlags } from '#services/workflows/context/through-ssh';
import type { AddressFlags } from './restore.ts';

export interface RebuildFlags extends AddressFlags, SshFlags {
  readonly replace: readonly string[];
  readonly rehearse?: boolean;
  readonly dryRun?: boolean;
  readonly allowEmpty?: boolean;
  readonly yes?: boolean;
  readonly skipVolume: readonly string[];
  /** In milliseconds. */
  readonly waitTimeout?: number;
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
