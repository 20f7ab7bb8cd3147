/** Decides what becomes of each volume of the source in a copy. Pure. */

import { ShoalError } from '#lib/errors';
import { omissionsOf } from '#manager/data/backups/omissions';
import type { Listing } from '#manager/data/backups/restore/series';
import { type DataPlan, planVolumes, withoutBackup } from '#manager/data/rebuild/plan';
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx } from '#manager/state/store/types';
import { type Copying, nameInCopy } from '#model/copies/names';
import { isDisposable } from '#model/volumes/away';
import { dataPathsOf } from '#model/volumes/local-data';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { nodeBoundSources } from '#model/volumes/node-bound';
import { reportedVolume } from '#model/volumes/report';
import {
  BackupOmissionKind,
  RebuildVolumeOutcome as Outcome,
  RebuildVolume,
} from '#proto/gen/swarm';
import type { CopiedService } from './objects.ts';

const sourceNameOf = ({ source }: CopiedService): string => source.spec?.annotations?.name ?? '';

/** The data that the replicas of these services have in the source. */
export function claimsOf(view: ReadTx, services: readonly CopiedService[]): ServiceVolume[] {
  const ids = new Set(services.map(({ source }) => source.id));
  return serviceVolumes(view).filter(({ service }) => ids.has(service.id));
}

/** Shares, plugins' volumes and the nodes' folders have no backups, and the copy must not mount them. */
function unreachable(view: ReadTx, { source }: CopiedService): Partial<RebuildVolume>[] {
  const { spec } = source;
  const isShare = (name: string): boolean =>
    !nodeBoundSources(spec?.task).includes(name) ||
    view.node.all().some((node) => reportedVolume(node, name)?.nodeBound === false);
  const shares = namedVolumeMounts(spec?.task)
    .filter((mount) => isShare(mount.source))
    .map(({ source: name }) => ({ name, ...withoutBackup([source], 'it is a share') }));
  const folders = dataPathsOf(spec?.task, spec).map((name) => ({
    name,
    ...withoutBackup([source], 'it is a folder of a node'),
  }));
  return [...shares, ...folders];
}

/** No name could tell which replica gets which backup. */
function withoutNamesakes(
  volumes: readonly RebuildVolume[],
  claims: readonly ServiceVolume[],
): RebuildVolume[] {
  return [...Map.groupBy(volumes, ({ name }) => name)].flatMap(([name, all]) => {
    const [first] = all;
    if (first === undefined || all.length === 1) return all;
    if (all.every(({ backup }) => backup === undefined))
      return all.find(({ outcome }) => outcome === Outcome.LOST) ?? first;
    const users = claims.filter((one) => one.name === name);
    if (users.every(({ service }) => isDisposable(service.spec)))
      return { ...first, outcome: Outcome.DISPOSABLE, backup: undefined, loadCommand: '' };
    throw new ShoalError(
      'failed_precondition',
      `${all.length} replicas each have their own volume ${name}: give it the name ` +
        '"{{.Service.Name}}-{{.Task.Slot}}", or mark it as disposable and back up a dump',
    );
  });
}

/** Throws `failed_precondition` for data that has backups, and cannot be copied. */
export function planCopyData(
  listing: Listing,
  copy: Copying,
  services: readonly CopiedService[],
): DataPlan {
  const { view } = listing;
  const claims = claimsOf(view, services);
  const facts = { ...listing, inventory: serviceVolumes(view) };
  const plan = planVolumes(facts, claims, { newName: copy.stack, includesGroup: true });
  const own = plan.volumes.filter((one) =>
    claims.some(({ name, nodeId }) => name === one.name && nodeId === one.nodeId),
  );
  const left = own.find(({ outcome }) => outcome === Outcome.LEFT);
  if (left !== undefined) throw new ShoalError('failed_precondition', left.reason);
  const names = services.map(sourceNameOf);
  const inCopy = (name: string): string => name && nameInCopy(copy, name);
  const others = services.flatMap((one) => unreachable(view, one));
  const volumes = withoutNamesakes([...own, ...others.map(RebuildVolume.create)], claims).map(
    (volume) => ({
      ...volume,
      stack: copy.stack,
      serviceNames: volume.serviceNames.filter((one) => names.includes(one)).map(inCopy),
      loadTask: inCopy(volume.loadTask),
    }),
  );
  const anonymous = omissionsOf(view)
    .filter(
      ({ kind, place }) => kind === BackupOmissionKind.ANONYMOUS_VOLUME && names.includes(place),
    )
    .map(
      ({ name, place }) =>
        `${inCopy(place)} starts without its files in ${name}: anonymous volumes get no backup.`,
    );
  return { volumes, notes: [...new Set([...plan.notes, ...anonymous])] };
}
