/** Rewrites a project so that it has volumes and secrets in place of its relative paths. Pure. */

import { posix } from 'node:path';
import { own } from '#lib/objects';
import type { Owner } from '#model/files/archive';
import { carriedPathLabel, pieceBytesMax, pieceName } from '#model/files/carried';
import { projectOwnerLabel } from '#model/files/owner';
import { dataName } from '#model/secrets/data-version';
import { settings } from '#model/settings/table';
import {
  type CarriedVolume,
  carriedVolumeText,
  mountedArchiveText,
} from '#model/settings/types/files';
import type { Loaded, Project, ProjectService } from '#services/shared/compose/load';
import type { StackData } from '#services/shared/compose/model/objects';
import { cleanPath, type Volume } from '#services/shared/compose/model/volumes';
import { bindMountsOf } from '#services/shared/compose/specs/bind-mounts';
import { fullName } from '#services/shared/compose/specs/scope';
import { liesIn, pathFrom, pathText } from './names.ts';
import type { Home, Layout } from './types.ts';

export interface PackedArchive {
  /** The path as a stack file writes it. */
  readonly path: string;
  readonly bytes: Buffer;
}

/** A mount that a service gets. */
export interface HomeMount {
  readonly target: string;
  readonly home: Home;
  readonly isReadOnly: boolean;
  /** Whether an empty folder starts with the files of the image, as a named volume does. */
  readonly takesImage?: boolean;
}

export function volumeName(stack: string, { volumes }: Project, key: string): string {
  return own(volumes, key)?.name ?? fullName(stack, 'volumes', key);
}

/** Whether a mount of `outer` shows `inner` already. An archive has the archives inside it. */
function contains(outer: Home, inner: Home): boolean {
  return outer.kind === inner.kind && (outer.kind === 'archive' || outer.key === inner.key);
}

/**
 * The mounts that replace the relative ones of a service. A folder comes with a mount for each path
 * in it that has another home, so that all services see the same files.
 */
export function homeMountsOf(
  key: string,
  service: ProjectService,
  { paths, archives }: Layout,
): HomeMount[] {
  const written = (service.volumes ?? []).map(({ target = '' }) => cleanPath(target));
  return paths.flatMap(({ source, mounts, home }) =>
    mounts
      .filter((mount) => mount.service === key)
      .flatMap(({ target, isReadOnly, device }) => {
        const takesImage = device?.takesImage === true && !archives.has(home.key);
        const all: HomeMount[] = [{ target, home, isReadOnly, takesImage }];
        for (const inner of paths.filter((other) => liesIn(other.source, source))) {
          const place = posix.join(target, pathFrom(source, inner.source));
          const covers = (one: string): boolean => `${place}/`.startsWith(`${one}/`);
          if (written.some((one) => covers(one) && one.length > target.length)) continue;
          const around = all.findLast((mount) => covers(mount.target))?.home ?? home;
          if (!contains(around, inner.home))
            all.push({ target: place, home: inner.home, isReadOnly });
        }
        return all;
      }),
  );
}

function pieceKeysOf(key: string, archive: PackedArchive | undefined): string[] {
  const length = Math.ceil((archive?.bytes.length ?? 0) / pieceBytesMax);
  return Array.from({ length }, (_, index) => pieceName(key, index + 1));
}

function secretsOf(stack: string, key: string, archive: PackedArchive): [string, StackData][] {
  const { path, bytes } = archive;
  return pieceKeysOf(key, archive).map((pieceKey, index) => {
    const piece = bytes.subarray(index * pieceBytesMax, (index + 1) * pieceBytesMax);
    const data = (): string => piece.toString('base64');
    const labels = { [carriedPathLabel]: path };
    return [pieceKey, { name: dataName(fullName(stack, 'secrets', pieceKey)), labels, data }];
  });
}

/** As with a bind mount, the container does not see what its image has at the target. */
function volumeOf({ target, home, isReadOnly, takesImage }: HomeMount): Volume[] {
  if (home.kind === 'archive') return [];
  const { key: source, subpath } = home;
  const volume = { nocopy: takesImage !== true, ...(subpath !== '' && { subpath }) };
  return [{ type: 'volume', source, target, volume, ...(isReadOnly && { read_only: true }) }];
}

function withHomes(
  service: ProjectService,
  mounts: readonly HomeMount[],
  archives: ReadonlyMap<string, PackedArchive>,
  entryOf: (key: string) => CarriedVolume,
  owner: Owner | undefined,
): ProjectService {
  if (mounts.length === 0) return service;
  const keysOf = (all: readonly HomeMount[]): string[] => [
    ...new Set(all.map(({ home }) => home.key)),
  ];
  const lists = {
    [settings.files.name]: mounts
      .filter(({ home }) => home.kind === 'archive')
      .map(({ target, home }) => mountedArchiveText({ target, archive: home.key })),
    [settings.filesVolumes.name]: keysOf(mounts.filter(({ home }) => home.kind === 'volume')).map(
      (key) => carriedVolumeText(entryOf(key)),
    ),
  };
  const labels = Object.entries(lists)
    .filter(([, entries]) => entries.length > 0)
    .map(([name, entries]) => [name, entries.sort().join(',')]);
  const pieces = keysOf(mounts).flatMap((key) => pieceKeysOf(key, archives.get(key)));
  const others = (service.volumes ?? []).filter(
    ({ target = '' }) => !mounts.some((mount) => mount.target === cleanPath(target)),
  );
  const byTarget = mounts.toSorted((a, b) => (a.target < b.target ? -1 : 1));
  return {
    ...service,
    volumes: [...others, ...byTarget.flatMap(volumeOf)],
    secrets: [...(service.secrets ?? []), ...pieces.map((source) => ({ source, mode: 0o400 }))],
    labels: {
      ...service.labels,
      ...Object.fromEntries(labels),
      ...(owner && { [projectOwnerLabel]: owner.join(':') }),
    },
  };
}

interface Rewriting {
  readonly project: Project;
  readonly layout: Layout;
  readonly archives: ReadonlyMap<string, PackedArchive>;
  readonly fingerprints: ReadonlyMap<string, string>;
}

/** A volume that the files declare under its key keeps its labels, name and options. */
export function rewrite(
  stack: string,
  { project, layout, archives, fingerprints }: Rewriting,
  owners: ReadonlyMap<string, Owner>,
): Project {
  const entryOf = (key: string): CarriedVolume => ({
    volume: volumeName(stack, project, key),
    archive: archives.has(key) ? key : undefined,
    fingerprint: fingerprints.get(key),
  });
  const services = Object.entries(project.services).map(([key, service]) => [
    key,
    withHomes(service, homeMountsOf(key, service, layout), archives, entryOf, owners.get(key)),
  ]);
  // The labels of a volume whose device is a path may ask for backups.
  const labelsOf = (key: string): [string, string][] =>
    layout.paths
      .flatMap(({ home, mounts }) => (home.key === key ? mounts : []))
      .flatMap(({ device }) =>
        Object.entries(own(project.volumes, device?.key ?? '')?.labels ?? {}),
      );
  const volumes = layout.paths.flatMap(({ home: { kind, key } }) =>
    kind === 'volume' ? [[key, { labels: Object.fromEntries(labelsOf(key)) }]] : [],
  );
  const secrets = [...archives].flatMap(([key, archive]) => secretsOf(stack, key, archive));
  return {
    ...project,
    services: Object.fromEntries(services),
    volumes: { ...Object.fromEntries(volumes), ...project.volumes },
    secrets: { ...project.secrets, ...Object.fromEntries(secrets) },
  };
}

/** For `stack config`: with an absolute source, a mount would no longer belong to the project. */
export function withRelativePaths(loaded: Loaded): Project {
  const directory = loaded.document.source.resolvePath('.');
  const relative = bindMountsOf(loaded).filter(({ isRelative }) => isRelative);
  const services = Object.entries(loaded.project.services).map(([key, service]) => {
    const volumes = service.volumes?.map((volume) => {
      const mount = relative.find(
        ({ service: user, target }) => user === key && target === cleanPath(volume.target ?? ''),
      );
      if (mount === undefined || mount.device !== undefined) return volume;
      const source = pathText(directory, mount.source);
      return { ...volume, source, ...(mount.saysWritable && { read_only: false }) };
    });
    return [key, { ...service, volumes }];
  });
  const volumes = Object.entries(loaded.project.volumes).map(([key, volume]) => {
    const path = relative.find(({ device }) => device?.key === key)?.device?.path;
    if (path === undefined) return [key, volume];
    const device = pathText(directory, path);
    return [key, { ...volume, driver_opts: { ...volume.driver_opts, device } }];
  });
  return {
    ...loaded.project,
    services: Object.fromEntries(services),
    volumes: Object.fromEntries(volumes),
  };
}
