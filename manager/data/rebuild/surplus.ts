/** Finds the volumes of a rebuild for which no machine is left, before any machine has joined. Pure. */

import { ownMachine } from '#model/rebuild/record';
import {
  RebuildVolumeOutcome as Outcome,
  type Rebuild,
  type RebuildVolume,
} from '#proto/gen/swarm';

type Group = readonly RebuildVolume[];

const reasons = {
  tied: 'it belongs to its node, which has no machine of its own in --replace',
  untied: 'each machine gets another volume of this name, so it needs one more in --replace',
};

function needsMachine({ outcome, isSurplus }: RebuildVolume): boolean {
  return outcome === Outcome.DUE || outcome === Outcome.RESTORED || isSurplus;
}

function marked(volume: RebuildVolume, isSurplus: boolean): RebuildVolume {
  if (volume.outcome !== Outcome.DUE && !volume.isSurplus) return volume;
  const reason = isSurplus ? reasons[volume.isTied ? 'tied' : 'untied'] : '';
  return { ...volume, isSurplus, reason, outcome: isSurplus ? Outcome.LEFT : Outcome.DUE };
}

/** Call it whenever the machines have changed. */
export function withSurplus(rebuild: Rebuild): Rebuild {
  const machineOf = new Map(rebuild.nodes.map(({ id, machine }) => [id, machine]));
  const machines = [...new Set([ownMachine, ...machineOf.values()])].filter((one) => one !== '');
  const taken = new Set<string>();
  const take = (group: Group, machine = ''): boolean => {
    const keys = group.map(({ commonName }) => `${machine} ${commonName}`);
    if (machine === '' || keys.some((key) => taken.has(key))) return false;
    for (const key of keys) taken.add(key);
    return true;
  };
  const hasBegun = (group: Group): number => Number(group.some(({ toNodeId }) => toNodeId !== ''));
  const groups = [...Map.groupBy(rebuild.volumes, ({ group }) => group).values()]
    .filter((group) => group.some(needsMachine))
    .sort((a, b) => hasBegun(b) - hasBegun(a));
  const surplus = groups
    .filter((group) => !take(group, machineOf.get(group[0]?.nodeId ?? '')))
    .filter((group) => group[0]?.isTied || !machines.some((machine) => take(group, machine)))
    .flat();
  const volumes = rebuild.volumes.map((volume) => marked(volume, surplus.includes(volume)));
  return { ...rebuild, volumes };
}
