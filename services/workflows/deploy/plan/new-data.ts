/**
 * Finds mounts whose data would be split, shared or missing. Pure. It leaves out what the stack does
 * already, so that a choice is questioned once.
 */
import { nearestWord } from '#lib/text/nearest-word';
import { shellWord } from '#lib/text/shell-quote';
import type { Harm } from '#model/base/finding';
import { settings } from '#model/settings/table';
import { normalImageName } from '#model/updates/lists';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { volumeEntriesOf } from '../paths/labels.ts';
import {
  commonData,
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
import { type Comparison, type Finding, named } from './types.ts';

export function exemption({ target }: DataMount): string {
  return `For a cache or a shared file system, add ${settings.volumesShared.name}: ${target} to deploy.labels`;
}

/** A split does harm if a task then misses data that exists. Otherwise the user only gets advice. */
export function harmOfSplit(now: Comparison, mount: DataMount): Harm {
  const isInUse = [...now.before, ...now.foreign].some((spec) => hasData(spec, mount));
  const exists = nodesWith(now, mount).length > 0 || (isInUse && mayHoldData(now, mount));
  return exists ? 'data' : 'none';
}

/** On how many nodes at once the service may use the data. */
function spreadOf(now: Comparison, spec: ServiceSpecJson, data: string): number {
  const mount = knownMounts(now, spec).find((one) => one.data === data);
  if (mount === undefined || !mount.isLocal || mount.isExempt) return 0;
  const limit = isTogether(spec) || hasTemplate(mount) ? 1 : nodesFor(now, spec).length;
  return Math.min(replicasOf(spec) ?? 0, limit);
}

/** A read-only path that was copied in cannot split, but each node needs it. */
function missingCopies(now: Comparison, spec: ServiceSpecJson, mount: DataMount): Finding[] {
  const having = nodesWith(now, mount);
  const lacking = nodesFor(now, spec).filter((node) => !having.includes(node));
  if (lacking.length === 0) return [];
  const nodes = lacking.map(({ ID, Description }) => Description.Hostname ?? ID);
  const Text = `service ${spec.Name} cannot run on ${nodes.join(', ')}, where volume ${mount.source} is missing`;
  // A task that has failed there leaves an empty volume, which only --force replaces.
  const copy = (node: string): string =>
    `tar -C FOLDER -c . | shoal volume restore --node ${shellWord(node)} --force ${mount.source}`;
  const Remedy = `Copy the path there with "${nodes.map(copy).join(' && ')}"`;
  return [{ Kind: 'volume-missing', Harm: 'none', Name: spec.Name, Text, Remedy }];
}

function isGlobal({ Mode }: ServiceSpecJson): boolean {
  return (Mode?.Global ?? Mode?.GlobalJob) !== undefined;
}

/** A global service has its own volume on each node, but a carried path stands for one folder. */
function globalFinding(now: Comparison, spec: ServiceSpecJson, mount: DataMount): Finding[] {
  const entry = volumeEntriesOf(spec).find(({ volume }) => volume === mount.source);
  if (entry === undefined || mount.isExempt || !mount.isLocal) return [];
  const sharers = (all: readonly ServiceSpecJson[]): ServiceSpecJson[] =>
    all.filter((one) => dataMounts(one).some(({ source }) => source === mount.source));
  const before = sharers(now.before);
  const wasGlobal = before.some((old) => old.Name === spec.Name && isGlobal(old));
  if (entry.fingerprint && !mount.writes) return wasGlobal ? [] : missingCopies(now, spec, mount);
  const other = sharers(now.wanted).find(
    (one) => !isGlobal(one) && !(wasGlobal && named(before, one.Name)),
  );
  if (other === undefined || nodesFor(now, spec).length < 2) return [];
  return [
    {
      Kind: 'data-split',
      Harm: harmOfSplit(now, mount),
      Name: spec.Name,
      Text: `service ${spec.Name} is global, and sees the files of ${other.Name} in volume ${mount.source} on only one node`,
      Remedy: `Make it a replicated service; once it exists, that needs "shoal service rm ${spec.Name}" first. ${exemption(mount)} of ${spec.Name}`,
    },
  ];
}

function placementFinding(now: Comparison, spec: ServiceSpecJson, mount: DataMount): Finding[] {
  if (isGlobal(spec)) return globalFinding(now, spec, mount);
  const { Name } = spec;
  const { data } = mount;
  const old = predecessorOf(now, spec);
  const spread = spreadOf(now, spec, data);
  const isSpreadAlready =
    old && spreadOf(now, old, data) >= spread && (replicasOf(old) ?? 0) >= (replicasOf(spec) ?? 0);
  // Under a new name, replicas that happen to share a node are spread.
  const parts = old?.Name !== Name && new Set(nodesRunning(now, old)).size < spread;
  if (spread > 1 && (parts || !isSpreadAlready)) {
    const entry = volumeEntriesOf(spec).find(({ volume }) => volume === mount.source);
    if (entry?.fingerprint && !mount.writes) return missingCopies(now, spec, mount);
    const together = `add ${settings.volumesTogether.name}: "true" to deploy.labels; they then all stop if their node fails`;
    return [
      {
        Kind: 'data-split',
        Harm: harmOfSplit(now, mount),
        Name,
        Text: `the replicas of service ${Name} get different data: each node has its own ${data}`,
        Remedy: `If they can share their files, which a database cannot, ${together}. ${exemption(mount)}`,
      },
    ];
  }
  return [];
}

export function splitData(now: Comparison): Finding[] {
  return now.wanted.flatMap((spec) =>
    knownMounts(now, spec).flatMap((mount) => placementFinding(now, spec, mount)),
  );
}

/** Ignores the version of the image. */
export function isSameProgram(a: ServiceSpecJson, b: ServiceSpecJson): boolean {
  const programOf = ({ TaskTemplate }: ServiceSpecJson): string => {
    const { Image, Command = [], Args = [] } = TaskTemplate.ContainerSpec;
    const [name = ''] = Image.split('@');
    const tagged = normalImageName(name);
    return JSON.stringify([tagged.slice(0, tagged.lastIndexOf(':')), Command, Args]);
  };
  return programOf(a) === programOf(b);
}

/** The service as it runs now, also if the deployment renames it. */
export function predecessorOf(now: Comparison, spec: ServiceSpecJson): ServiceSpecJson | undefined {
  const isRenamed = (old: ServiceSpecJson): boolean =>
    now.prunes && isSameProgram(old, spec) && dataMounts(old).some((mount) => hasData(spec, mount));
  return named(now.before, spec.Name) ?? now.leftovers.find(isRenamed);
}

function sharingFinding(now: Comparison, spec: ServiceSpecJson, other: ServiceSpecJson): Finding[] {
  const mount = commonData(now, spec, other);
  if (mount === undefined) return [];
  const isForeign = now.foreign.includes(other);
  const old = named(now.before, spec.Name);
  const oldOther = isForeign ? other : named(now.before, other.Name);
  if (old && oldOther && commonData(now, old, oldOther)?.data === mount.data) return [];
  const Text = `services ${spec.Name} and ${other.Name} would both write to ${mount.data}`;
  const finding = { Kind: 'data-shared', Harm: 'data', Name: spec.Name, Text } as const;
  const isLeftover = now.leftovers.includes(other);
  if (isLeftover && old === undefined) {
    const Remedy = `Add --prune, which removes ${other.Name}. ${exemption(mount)}`;
    return [{ ...finding, Remedy, Refuses: true }];
  }
  // An application and its worker share files on purpose.
  if (!isForeign && !isLeftover && !isSameProgram(spec, other)) return [];
  return [{ ...finding, Remedy: `Give each its own ${mount.kind}. ${exemption(mount)}` }];
}

export function sharedData(now: Comparison): Finding[] {
  const holders = [...now.after, ...now.foreign];
  const users = Map.groupBy(
    holders.flatMap((spec) => dataMounts(spec).map(({ data }) => ({ data, spec }))),
    ({ data }) => data,
  );
  // The wanted services come first. One finding for each is enough, and a refusal goes before others.
  return [...users.values()].flatMap((group) =>
    group.flatMap(({ spec }, at) => {
      if (!now.wanted.includes(spec)) return [];
      const others = group.slice(at + 1).filter((other) => other.spec !== spec);
      const found = others.flatMap((other) => sharingFinding(now, spec, other.spec));
      return found.find(({ Refuses }) => Refuses) ?? found.slice(0, 1);
    }),
  );
}

export function missingVolumes(now: Comparison): Finding[] {
  const names = now.volumes.map(({ Name }) => Name);
  const ending = (name: string): string => name.slice(name.lastIndexOf('_') + 1);
  return now.wanted
    .flatMap(dataMounts)
    .filter((mount) => now.externalVolumes.includes(mount.source))
    .filter((mount) => !now.before.some((old) => hasData(old, mount)))
    .filter((mount) => !hasTemplate(mount) && !mayHoldData(now, mount))
    .map(({ source }) => {
      const similar =
        nearestWord(source, names) ?? names.find((name) => ending(name) === ending(source));
      return {
        Kind: 'volume-missing',
        Harm: 'data',
        Name: source,
        Text: `no node has the external volume ${source}, so it would be created empty`,
        Remedy:
          similar === undefined
            ? 'Restore its data first, or remove "external: true". "shoal volume ls" lists the volumes'
            : `Write "name: ${similar}" if you mean that volume`,
      };
    });
}
