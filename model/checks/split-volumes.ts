/** Warns of replicas that name the same volume or folder, and may run on different nodes. */
import { type Mount, MountType, type Node, type ServiceSpec } from '#proto/gen/swarm';
import { nodeMatches, parseConstraint } from '../base/constraint.ts';
import { activeScalePolicy } from '../scaling/replicas.ts';
import { replicasOf, serviceModeOf } from '../service/defaults.ts';
import { settings } from '../settings/table.ts';
import { type FolderKinds, keepsData } from '../volumes/folders.ts';
import { dataText, isCommon, localDataOf, staysTogether } from '../volumes/local-data.ts';
import { reportedVolume } from '../volumes/report.ts';

export const togetherLabel = `${settings.volumesTogether.name}=true`;

/** Only the nodes know that a volume is a share, if the mount has nothing but its name. */
export function commonData(
  nodes: readonly Node[],
  spec: ServiceSpec | undefined,
  kinds: FolderKinds = {},
): Mount[] {
  if (serviceModeOf(spec).startsWith('global')) return [];
  return localDataOf(spec?.task, spec)
    .filter((mount) => !mount.readonly && isCommon(mount))
    .filter((mount) => mount.type !== MountType.BIND || keepsData(mount, kinds))
    .filter(({ source }) =>
      nodes.every((node) => reportedVolume(node, source)?.nodeBound !== false),
    );
}

export function splitRemedy({ target }: Mount): string {
  return (
    `the label ${togetherLabel} keeps the replicas on one node (they then stop with it; not for a database), and ` +
    `${settings.volumesShared.name}=${target} says that this is a cache or a shared file system`
  );
}

/** For a valid spec that lets the data split. */
export function splitWarnings(nodes: readonly Node[], spec: ServiceSpec): string[] {
  const replicas = activeScalePolicy(spec)?.max ?? replicasOf(spec);
  if (serviceModeOf(spec) !== 'replicated' || replicas < 2 || staysTogether(spec)) return [];
  const [mount] = commonData(nodes, spec);
  if (mount === undefined) return [];
  const constraints = (spec.task?.placement?.constraints ?? []).map(parseConstraint);
  if (nodes.filter((node) => nodeMatches(constraints, node)).length < 2) return [];
  return [
    `replicas on different nodes see different files in ${dataText(mount)}: ${splitRemedy(mount)}`,
  ];
}
