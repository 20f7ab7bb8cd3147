/** Decides which images stay for the deployments of the stacks, beyond those that run. Pure. */
import { deployments, isOpenPush, isUnderWay } from '#manager/state/history/records';
import { serviceRevisions, storedRevisions } from '#manager/state/history/storage';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { imagesOf } from '#model/images/signatures';
import { type Deployment, DeploymentState, type Resource } from '#proto/gen/swarm';

/** What matters here of a service's revision. */
export interface Version {
  /** The number of the deployment that has made it; undefined for other changes. */
  readonly deployment: number | undefined;
  readonly images: readonly string[];
}

type Numbered = Pick<Deployment, 'number' | 'restored' | 'state'>;

/**
 * The numbers of the deployments to which a rollback can return. A failed one does not count, and a
 * rollback counts as the deployment that it restored, so bad commits push out no good one.
 */
export function keptNumbers(oldestFirst: readonly Numbered[], count: number): number[] {
  const newest = new Map<number, number>();
  for (const { number, restored, state } of oldestFirst.toReversed()) {
    if (state === DeploymentState.FAILED || newest.has(restored || number)) continue;
    if (newest.size < count) newest.set(restored || number, number);
  }
  // A plain rollback returns to the one before the last, whatever its result.
  return [...newest.values(), ...oldestFirst.slice(-2).map(({ number }) => number)];
}

/** The images that the service had right after that deployment, and just before the next one. */
export function imagesAt(oldestFirst: readonly Version[], number: number): string[] {
  const next = oldestFirst.findIndex(({ deployment = 0 }) => deployment > number);
  const earlier = next === -1 ? oldestFirst : oldestFirst.slice(0, next);
  const deployed = earlier.findLast(({ deployment }) => deployment !== undefined);
  return [deployed, earlier.at(-1)].flatMap((version) => version?.images ?? []);
}

/** Revisions are immutable, and too large to keep decoded. */
const versions = new WeakMap<Resource, Version>();

function versionOf(resource: Resource): Version {
  let version = versions.get(resource);
  if (version === undefined) {
    const { mark, spec } = serviceRevisions.of(resource);
    version = { deployment: mark?.number, images: imagesOf(spec?.task) };
    versions.set(resource, version);
  }
  return version;
}

/** Names and digests: those of each stack's last `count` deployments, and of those under way. */
export function deployedImages(view: ReadTx, count: number, nowMs: number): string[] {
  const all = deployments.all(view);
  const coming = all.filter((one) => isUnderWay(view, one, nowMs) || isOpenPush(view, one));
  const services = Map.groupBy(view.service.all(), ({ spec }) => stackOf(spec?.annotations));
  const numbered = all.filter(({ number }) => number > 0).sort((a, b) => a.number - b.number);
  const past = [...Map.groupBy(count > 0 ? numbered : [], ({ stack }) => stack)].flatMap(
    ([stack, records]) =>
      keptNumbers(records, count).flatMap((number) => {
        const later = records.filter((record) => record.number > number);
        return [
          ...(services.get(stack) ?? []).map(({ id }) => id),
          ...later.flatMap(({ removed }) => Object.keys(removed)),
        ].flatMap((id) => imagesAt(storedRevisions(view, id).map(versionOf), number));
      }),
  );
  return [...coming.flatMap(({ images }) => images), ...past];
}
