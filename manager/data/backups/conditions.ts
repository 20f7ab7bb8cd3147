/**
 * Finds what is saved, and yet would keep a restore from being one command on any machine. The manual
 * lists the conditions that hold for every swarm. Pure.
 */
import { memoryPerStateByte } from '#lib/restic/state-size';
import { humanSize } from '#lib/text/human';
import { volumesPerOperationMax } from '#manager/data/volumes/limits';
import { type ServiceVolume, serviceVolumes, volumeGroup } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { backupTargets } from '#model/backups/targets';
import { driverOptionsOf } from '#model/volumes/mounts';
import { reportedVolume } from '#model/volumes/report';
import { trackedVolumes } from '#model/volumes/tracked';
import { placeKey } from './configured.ts';
import { statePolicyOf } from './target-spec.ts';

/** Any machine that runs a manager has the memory for a smaller state. */
export const notableStateBytes = 128 * 1024 * 1024;
/** The record of a rebuild must fit into a log entry. It takes up to 700 bytes for a volume. */
export const rebuildVolumesMax = 1_500;

function aboutState(view: ReadTx): string[] {
  const targets = backupTargets.all(view);
  const bytes = Math.max(...targets.map(({ lastStateBackup }) => lastStateBackup?.sizeBytes ?? 0));
  const memory = humanSize(memoryPerStateByte * bytes);
  return [
    targets.every(({ spec }) => statePolicyOf(spec)?.times === undefined) &&
      'a recent state of the swarm, which no target gets by itself: run "shoal backup run --state", or give a target a --schedule',
    bytes >= notableStateBytes &&
      `a machine with ${memory} of free memory, for the swarm's state of ${humanSize(bytes)}`,
    view.service.all().some(({ runsInDocker }) => runsInDocker) &&
      'the steps one by one instead of --replace or --rehearse, until the takeover has moved all services',
  ].filter((text) => text !== false);
}

function aboutOptions(view: ReadTx, saved: readonly ServiceVolume[]): string[] {
  return saved
    .filter(
      ({ nodeId, name, mount }) =>
        reportedVolume(view.node.get(nodeId), name)?.hasOptions ||
        Object.keys(driverOptionsOf(mount)).length > 0,
    )
    .map(
      ({ name, hostname }) =>
        `"shoal backup restore --to" and a copy by hand for volume ${name} on ${hostname}, which has driver options`,
    );
}

function aboutGroups(view: ReadTx, inventory: readonly ServiceVolume[]): string[] {
  const seen = new Set<string>();
  return [...Map.groupBy(inventory, ({ nodeId }) => nodeId).values()]
    .filter((here) => here.length > volumesPerOperationMax)
    .flatMap((here) =>
      here.flatMap(({ nodeId, name, hostname }) => {
        if (seen.has(placeKey({ nodeId, name }))) return [];
        const group = volumeGroup(view, nodeId, name, here);
        for (const other of group) seen.add(placeKey({ nodeId, name: other }));
        if (group.length <= volumesPerOperationMax) return [];
        return `"shoal backup restore --to" for each of the ${group.length} volumes that tasks share with ${name} on ${hostname}: a recovery takes at most ${volumesPerOperationMax}`;
      }),
    );
}

/** Each text completes "A restore would need". Empty without a target. */
export function restoreConditionsOf(view: ReadTx): string[] {
  if (backupTargets.resources(view).length === 0) return [];
  const inventory = serviceVolumes(view);
  const backedUp = trackedVolumes.all(view).filter(({ lastBackup }) => lastBackup);
  const keys = new Set(backedUp.map(placeKey));
  const saved = inventory.filter((volume) => keys.has(placeKey(volume)));
  const count = new Set(inventory.map(placeKey)).size;
  const many = `the steps one by one instead of --replace or --rehearse, which take about ${rebuildVolumesMax} volumes: the replicas have ${count}`;
  const all = [
    ...aboutState(view),
    ...(count > rebuildVolumesMax ? [many] : []),
    ...aboutOptions(view, saved),
    ...aboutGroups(view, inventory),
  ];
  return [...new Set(all)];
}
