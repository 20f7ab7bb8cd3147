/**
 * Finds the paths that Compose would share with another stack, while each stack gets its own volume or
 * archive. Pure. The swarm does not know where projects lie, so it compares the paths as they are
 * written: `../media` may be the `../media` or the `./media` of another project.
 */
import { isAbsolute } from 'node:path';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import type { Finding } from '../plan/types.ts';
import type { VolumePlace } from './inspect.ts';
import { mountedArchivesOf, volumeEntriesOf } from './labels.ts';
import { isVolumeKey, liesAt, namesInKey, pathText } from './names.ts';
import { isKnown, type Outcome } from './outcome.ts';
import type { CarriedPath } from './types.ts';

/** A path that a service of another stack mounts. */
interface Use {
  readonly spec: ServiceSpecJson;
  /** The names in the path from its project. Absent for a bind mount. */
  readonly names?: readonly string[];
  /** The source of a bind mount. */
  readonly folder?: string;
  readonly volume?: string;
  readonly writes: boolean;
}

function usesOf(spec: ServiceSpecJson): Use[] {
  const prefix = `${spec.Labels?.[stackLabel]}_`;
  const mounts = spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
  const ofMounts = mounts.flatMap(({ Type, Source = '', ReadOnly, VolumeOptions }): Use[] => {
    const writes = ReadOnly !== true;
    if (Type === 'bind') return [{ spec, writes, folder: Source }];
    const entry = volumeEntriesOf(spec).find(({ volume }) => volume === Source);
    const key = entry?.archive ?? Source.slice(prefix.length);
    if (entry === undefined || !isVolumeKey(key)) return [];
    return [{ spec, writes, volume: Source, names: namesInKey(key, VolumeOptions?.Subpath) }];
  });
  const ofArchives = mountedArchivesOf(spec).map((key) => ({ names: namesInKey(key) }));
  return [...ofMounts, ...ofArchives.map((one) => ({ ...one, spec, writes: false }))];
}

/** Whether one may lie in the other. Two paths inside their projects are different ones. */
function mayOverlap(a: readonly string[], b: readonly string[]): boolean {
  if (a[0] !== '..' && b[0] !== '..') return false;
  const [ours = [], theirs = []] = [a, b].map((names) => names.filter((name) => name !== '..'));
  const common = Math.min(ours.length, theirs.length);
  return common > 0 && ours.slice(0, common).every((name, at) => name === theirs[at]);
}

function rivalOf(outcome: Outcome, path: CarriedPath, uses: readonly Use[]): Use | undefined {
  const { home, source, hasWriter } = path;
  // A key with a hash does not show that its path leaves the project.
  const up = liesAt(source, outcome.directory) ? [] : ['..'];
  const ownNames = [...up, ...namesInKey(home.key, home.kind === 'volume' ? home.subpath : '')];
  return uses
    .filter(({ volume }) => volume !== outcome.volumeName(home.key))
    .filter(({ writes }) => writes || hasWriter)
    .find(({ names, folder = '' }) =>
      names ? mayOverlap(ownNames, names) : isAbsolute(folder) && liesAt(folder, source),
    );
}

function remedyFor({ volume, folder }: Use): string {
  if (folder !== undefined) return `If both mean the same files, write ${folder} here, too`;
  const advice =
    volume === undefined
      ? 'mount one named volume in both stacks'
      : `mount that volume in place of the path, and declare it with "name: ${volume}" and "external: true"`;
  return `If both mean the same files, ${advice}`;
}

/** Only these can begin to be shared, so a deployment without one need not ask for other stacks. */
export function newPaths(outcome: Outcome): CarriedPath[] {
  return outcome.layout.paths.filter((path) => path.mounts.length > 0 && !isKnown(outcome, path));
}

export function splitPaths(
  outcome: Outcome,
  foreign: readonly ServiceSpecJson[],
  volumes: readonly VolumePlace[],
): Finding[] {
  const uses = foreign.flatMap(usesOf);
  return newPaths(outcome).flatMap((path): Finding[] => {
    const rival = rivalOf(outcome, path, uses);
    if (rival === undefined) return [];
    const { spec, volume, folder, writes } = rival;
    const Name = pathText(outcome.directory, path.source);
    const place = volume
      ? `in volume ${volume}`
      : folder
        ? `at ${folder} on its node`
        : 'read-only';
    const hasData = folder ? writes : volumes.some((one) => one.Name === volume);
    return [
      {
        Kind: 'data-split',
        Harm: hasData ? 'data' : 'none',
        Name,
        Text: `this stack gets its own copy of ${Name}, and does not share it with service ${spec.Name}, which has such a path ${place}`,
        Remedy: remedyFor(rival),
      },
    ];
  });
}
