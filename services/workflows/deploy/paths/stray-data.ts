/** Finds services that would get an empty carried volume while their data lies elsewhere. Pure. */
import { shellWord } from '#lib/text/shell-quote';
import { normalPath } from '#model/volumes/normal-path';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { MountJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { dataMounts, nodesFor } from '../plan/mounts.ts';
import { exemption } from '../plan/new-data.ts';
import { type Finding, named } from '../plan/types.ts';
import type { VolumePlace } from './inspect.ts';
import { carriedVolumesOf, mountedTargetsOf, tiesOf } from './labels.ts';

export interface StrayInput {
  readonly running: readonly ServiceSpecJson[];
  readonly wanted: readonly ServiceSpecJson[];
  readonly volumes: readonly VolumePlace[];
  /** The user has not asked for the volumes, so they may be older than the bind mounts. */
  readonly mayBeStale?: boolean;
  readonly nodes: readonly NodeJson[];
  /** The sources of bind mounts that no node has. */
  readonly absent: readonly string[];
}

const mountsOf = (spec: ServiceSpecJson | undefined): readonly MountJson[] =>
  spec?.TaskTemplate.ContainerSpec.Mounts ?? [];

/** Only a volume that the service gains is checked, so that a running service can still be updated. */
function apartOf({ running, volumes, nodes }: StrayInput, spec: ServiceSpecJson): Finding[] {
  const hostsOf = (name: string): string[] =>
    volumes.filter(({ Name }) => Name === name).map(({ Hostname }) => Hostname);
  const before = named(running, spec.Name);
  const had = before ? tiesOf(before) : [];
  const existing = [...new Set(tiesOf(spec))].filter((name) => hostsOf(name).length > 0);
  const allowed = nodesFor({ nodes }, spec).map(({ Description }) => Description.Hostname ?? '');
  const hasAll = (host: string, names: readonly string[]): boolean =>
    names.every((name) => hostsOf(name).includes(host));
  const gained = existing.filter((name) => !had.includes(name));
  if (allowed.length === 0 || allowed.some((host) => hasAll(host, existing))) return [];
  // A service stays with the volumes that it has, or else goes to the first one.
  const anchors = [existing.filter((name) => had.includes(name)), existing.slice(0, 1)];
  const [home = allowed[0] ?? ''] = anchors
    .filter((names) => names.length > 0)
    .flatMap((names) => allowed.filter((host) => hasAll(host, names)));
  return dataMounts(spec)
    .filter(({ source }) => gained.includes(source) && !hostsOf(source).includes(home))
    .map((mount) => ({
      Kind: 'data-split',
      Harm: 'data',
      Name: spec.Name,
      Text: `service ${spec.Name} would get an empty volume ${mount.source} on ${home}, because the data is on ${hostsOf(mount.source).join(', ')}`,
      Remedy: `Run "shoal volume move ${mount.source} --to ${home}", and deploy again. ${exemption(mount)}`,
      Refuses: true,
    }));
}

export function apartVolumes(input: StrayInput): Finding[] {
  return input.wanted
    .filter((spec) => carriedVolumesOf(spec).length > 0)
    .flatMap((spec) => apartOf(input, spec));
}

/** A writable bind mount of a running service, in whose place it gets a carried path. */
export interface LeftBind {
  readonly source: string;
  readonly findings: readonly Finding[];
}

function leftBind(input: StrayInput, spec: ServiceSpecJson, bind: MountJson): LeftBind[] {
  const { Source: source = '', Target } = bind;
  const { Name } = spec;
  const found = (Text: string, Remedy: string): LeftBind[] => {
    const finding = { Kind: 'data-left', Harm: 'data', Name, Text, Remedy } as const;
    return [{ source, findings: input.absent.includes(source) ? [] : [finding] }];
  };
  if (mountedTargetsOf(spec).includes(Target)) {
    return found(
      `service ${Name} gets your copy at ${Target}, read-only, and what it has written stays in ${source}`,
      'Go on if that is configuration. For a file with data, add the option rw to the mount',
    );
  }
  const { Source: volume = '', VolumeOptions } =
    mountsOf(spec).find((mount) => normalPath(mount.Target) === normalPath(Target)) ?? {};
  if (!carriedVolumesOf(spec).includes(volume)) return [];
  if (input.volumes.some((one) => one.Name === volume)) {
    if (!input.mayBeStale) return [{ source, findings: [] }];
    return found(
      `service ${Name} returns to volume ${volume} at ${Target}, and what it has written meanwhile stays in ${source}`,
      'Go on to use the volume, or add --carry-paths=false to keep the bind mount',
    );
  }
  const subpath = VolumeOptions?.Subpath ?? '';
  const folder = subpath === '' ? source : source.slice(0, -subpath.length - 1);
  const copy = `tar -C ${shellWord(folder)} -c ${shellWord(subpath || '.')}`;
  return found(
    `service ${Name} gets the new volume ${volume} at ${Target}, and its data stays in ${source}`,
    `To keep the data, stop the service, and run this on its node first: ${copy} | shoal volume restore ${volume}`,
  );
}

export function leftBinds(input: StrayInput): LeftBind[] {
  return input.wanted.flatMap((spec) =>
    mountsOf(named(input.running, spec.Name))
      .filter(({ Type, ReadOnly }) => Type === 'bind' && ReadOnly !== true)
      .flatMap((bind) => leftBind(input, spec, bind)),
  );
}
