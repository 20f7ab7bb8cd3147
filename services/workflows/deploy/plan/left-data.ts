/** Finds data that services have now, and would no longer see or back up. Pure. */

import { copyLabel } from '#model/copies/names';
import { settings } from '#model/settings/table';
import { normalPath, normalSource } from '#model/volumes/normal-path';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import {
  type DataMount,
  dataMounts,
  hasData,
  hasTemplate,
  isTogether,
  knownMounts,
  mayHoldData,
  nodesFor,
  nodesRunning,
  nodesWith,
  replicasOf,
} from './mounts.ts';
import { isSameProgram, predecessorOf } from './new-data.ts';
import { type Comparison, type Finding, named } from './types.ts';

type Loss = Pick<Finding, 'Text' | 'Remedy'>;

function mountsAlike(spec: ServiceSpecJson, { data, target }: DataMount): boolean {
  return dataMounts(spec).some((other) => other.data === data && other.target === target);
}

/** With a fixed name, all stacks of the file would get this stack's volume. */
function nameInFile({ Labels }: ServiceSpecJson, volume: string): string {
  const prefix = `${Labels?.[stackLabel]}_`;
  return volume.startsWith(prefix)
    ? `\${COMPOSE_PROJECT_NAME?}_${volume.slice(prefix.length)}`
    : volume;
}

function changedMount(now: Comparison, next: ServiceSpecJson, mount: DataMount): Loss | undefined {
  const { kind, source, data, target } = mount;
  const mounts = dataMounts(next);
  const other = mounts.find((one) => one.target === target);
  const moved = mounts.find((one) => one.data === data);
  const Remedy = `To keep the data, mount ${data} at ${target}`;
  if (other !== undefined) {
    // The nodes do not list their folders, so any folder may have the data.
    const isFolder = other.kind === 'folder';
    if (isFolder || (other.source !== source && nodesWith(now, other).length > 0)) {
      const gained = isFolder ? other.data : `the existing ${other.data}`;
      return {
        Text: `service ${next.Name} leaves ${data}, and gets ${gained} at ${target}`,
        Remedy: `Go on if ${other.data} has the data that you want. Otherwise mount ${data} there`,
      };
    }
    const isRenamed = kind === 'volume' && other.source !== source && !moved;
    return {
      Text: `service ${next.Name} gets ${other.data} at ${target}, and its data stays in ${data}`,
      Remedy: isRenamed
        ? `To keep the data, give the volume the key name: "${nameInFile(next, source)}"`
        : Remedy,
    };
  }
  if (moved !== undefined) {
    return {
      Text: `service ${next.Name} gets ${data} at ${moved.target}, and nothing at ${target}`,
      Remedy: `Mount it at ${target}, unless the program now uses the new path`,
    };
  }
  // A folder that has become read-only is still there.
  const all = next.TaskTemplate.ContainerSpec.Mounts ?? [];
  const isThere = all.some(
    ({ Source = '', Target }) => normalSource(Source) === source && normalPath(Target) === target,
  );
  if (isThere) return undefined;
  return { Text: `service ${next.Name} no longer mounts ${data}`, Remedy };
}

/** A replica that runs nowhere may have its volume on any node. */
function homesOf(now: Comparison, old: ServiceSpecJson, mount: DataMount): NodeJson[] {
  const nodes = nodesRunning(now, old);
  const isPlaced = nodes.length >= (replicasOf(old) || Infinity);
  return isPlaced || mount.kind === 'folder' ? [...new Set(nodes)] : nodesWith(now, mount);
}

/** The mount stays, but the replicas would not be where its data is. */
function changedReplicas(
  now: Comparison,
  old: ServiceSpecJson,
  next: ServiceSpecJson,
  mount: DataMount,
): Loss | undefined {
  const { data, isLocal, isExempt } = mount;
  if (isExempt) return undefined;
  const [had = 0, gets = had] = [replicasOf(old), replicasOf(next)];
  const keep = `Keep "replicas: ${had}" until you have copied that data`;
  const isFewer = gets > 0 && gets < had;
  if (hasTemplate(mount) && isFewer) {
    return {
      Text: `service ${next.Name} gives up replicas that have their own ${data}`,
      Remedy: keep,
    };
  }
  if (!isLocal) return undefined;
  const homes = homesOf(now, old, mount);
  const allowed = nodesFor(now, next);
  const [left] = nodesFor(now, old).filter(
    (node) => homes.includes(node) && !allowed.includes(node),
  );
  if (left !== undefined) {
    const { Hostname } = left.Description;
    return {
      Text: `service ${next.Name} may no longer run on ${Hostname}, which has its ${data}`,
      Remedy: `Allow ${Hostname} in deploy.placement.constraints, or move the data first`,
    };
  }
  const isRenamed = old.Name !== next.Name;
  const places = isRenamed ? nodesWith(now, mount).filter((node) => allowed.includes(node)) : homes;
  const isPlacedAnew = isFewer || isRenamed || (isTogether(next) && !isTogether(old));
  if (places.length < 2 || had === 0 || hasTemplate(mount) || !isPlacedAnew) return undefined;
  const names = places
    .map(({ Description }) => Description.Hostname)
    .sort()
    .join(', ');
  return {
    Text: `${data} has different data on ${names}, and service ${next.Name} may keep only a part`,
    Remedy: 'Keep its name, replicas and labels until you have merged the data on one node',
  };
}

/**
 * A new volume of the service may be on another node. A replica with a folder then does not get that
 * one. Otherwise only a volume that it had under the same name holds the replica.
 */
function drawnAway(
  now: Comparison,
  old: ServiceSpecJson,
  next: ServiceSpecJson,
  mount: DataMount,
): Loss | undefined {
  const volumes = dataMounts(next).filter(({ kind, isLocal }) => kind === 'volume' && isLocal);
  const gained = volumes.filter((volume) => !hasData(old, volume));
  const isHeld = old.Name === next.Name && gained.length < volumes.length;
  if (isHeld || !mount.isLocal || mount.isExempt || !replicasOf(next)) return undefined;
  const homes = homesOf(now, old, mount);
  const away = nodesFor(now, next).filter((node) => homes.some((home) => home !== node));
  const other = gained.find((volume) => {
    const copies = nodesWith(now, volume);
    const users = now.after.filter((spec) => spec !== next && hasData(spec, volume));
    const places = copies.length > 0 ? copies : users.flatMap((spec) => nodesFor(now, spec));
    return places.some((node) => away.includes(node));
  });
  if (other !== undefined && mount.kind === 'folder') {
    return {
      Text: `service ${next.Name} stays with its ${mount.data}, and may get an empty ${other.data} there`,
      Remedy: `Bring ${other.data} to ${homes[0]?.Description.Hostname} first`,
    };
  }
  return (
    other && {
      Text: `service ${next.Name} may follow ${other.data} to another node, without its ${mount.data}`,
      Remedy: `Add node.hostname==${homes[0]?.Description.Hostname} to deploy.placement.constraints`,
    }
  );
}

function lossOf(now: Comparison, old: ServiceSpecJson, mount: DataMount): Loss | undefined {
  const added = now.wanted.filter(({ Name }) => !named(now.before, Name));
  const next = named(now.after, old.Name) ?? added.find((spec) => mountsAlike(spec, mount));
  if (next !== undefined) {
    return mountsAlike(next, mount)
      ? (changedReplicas(now, old, next, mount) ?? drawnAway(now, old, next, mount))
      : changedMount(now, next, mount);
  }
  const keepers = now.after
    .filter((spec) => hasData(spec, mount))
    .flatMap((spec) => predecessorOf(now, spec) ?? []);
  const kept = keepers.flatMap((spec) => homesOf(now, spec, mount));
  const left = mount.isLocal && !mount.isExempt ? homesOf(now, old, mount) : [];
  const isKept = keepers.length > 0 && left.every((node) => kept.includes(node));
  // Under its new name, the service misses the data even if others keep it.
  if (isKept && !added.some((spec) => isSameProgram(old, spec))) return undefined;
  return {
    Text: `service ${old.Name} is removed, and leaves its data behind in ${mount.data}`,
    Remedy: `If another service takes its place, mount ${mount.data} there at ${mount.target}`,
  };
}

export function leftData(now: Comparison): Finding[] {
  return now.before.flatMap((old) =>
    knownMounts(now, old).flatMap((mount): Finding[] => {
      const loss = mayHoldData(now, mount) ? lossOf(now, old, mount) : undefined;
      return loss === undefined
        ? []
        : [{ Kind: 'data-left', Harm: 'data', Name: old.Name, ...loss }];
    }),
  );
}

export function lostBackups({ before, after, foreign }: Comparison): Finding[] {
  const scheduled = (specs: readonly ServiceSpecJson[]): DataMount[] =>
    specs.flatMap(dataMounts).filter(({ schedule }) => schedule);
  const kept = new Set(scheduled([...after, ...foreign]).map(({ source }) => source));
  // A copy has the labels of its source, but no backups.
  return scheduled(before.filter(({ Labels }) => Labels?.[copyLabel] === undefined))
    .filter(({ source }) => !kept.has(source))
    .map(({ source, schedule }) => ({
      Kind: 'backup-lost',
      Harm: 'data',
      Name: source,
      Text: `volume ${source} is no longer backed up`,
      Remedy: `Mount it, and give it the label ${settings.backupSchedule.name}: "${schedule}"`,
    }));
}
