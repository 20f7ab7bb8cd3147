/** Connects the node's runtimes to its programs and its disk. */

import { join } from 'node:path';
import { sh } from '#lib/process/script';
import type { Random } from '#lib/random';
import { quote } from '#lib/text/shell-quote';
import type { RuntimeSettings } from '../../runtime/oci-runtimes.ts';
import { ensureAppArmor, loadWithParser } from '../apparmor.ts';
import { type CgroupMounts, killCgroup } from '../containers/cgroup.ts';
import { installScript } from '../scripts.ts';
import { probeUserNamespaces } from '../userns/probe.ts';
import { NodeRuntimes, type NodeRuntimesDeps } from './node-runtimes.ts';
import { type TrialPlace, tryRuntime } from './trial.ts';

/** containerd passes no arguments of ours, so a script adds them. */
function scriptOf(folder: string, words: readonly string[]): Promise<string> {
  return installScript(folder, sh`#!/bin/sh\nexec ${words.map(quote).join(' ')} "$@"\n`);
}

interface OpenDeps extends Pick<NodeRuntimesDeps, 'clock' | 'conditions' | 'searchPath'> {
  readonly random: Random;
  readonly cgroups: CgroupMounts;
}

/** `folder` must allow programs, which /run often does not. */
export function openRuntimes(
  settings: RuntimeSettings,
  { folder, ...place }: Omit<TrialPlace, 'id'>,
  deps: OpenDeps,
): NodeRuntimes {
  return new NodeRuntimes(settings, {
    ...deps,
    cgroupVersion: deps.cgroups.version,
    hasAppArmor: place.info.appArmorProfile !== undefined,
    binaryOf: async (path, args) => (args.length === 0 ? path : scriptOf(folder, [path, ...args])),
    reloadProfile: () => ensureAppArmor('/', loadWithParser),
    probeUserns: () => probeUserNamespaces(join(folder, 'trial-userns')),
    tryRuntime: async (name, binary) => {
      const id = `trial-${Buffer.from(deps.random.bytes(8)).toString('hex')}`;
      try {
        return await tryRuntime(binary, { ...place, id, folder: join(folder, `trial-${name}`) });
      } finally {
        // A runtime that fails halfway leaves its cgroup.
        await killCgroup(deps.cgroups, join(place.cgroupParent, id), deps.clock);
      }
    },
  });
}
