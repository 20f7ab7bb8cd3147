/**
 * What a change for which no user could be asked has taken from a service: an update by a client such
 * as `docker`, or an automatic rollback. The leader lists its losses as a problem. Pure.
 */

import { msOfTimestamp, timestampOfMs } from '#model/base/time';
import { lostProtections } from '#model/edge/lost-protections';
import { namedRoutesOf } from '#model/edge/named-routes';
import { dataText, localDataOf, mountsSource } from '#model/volumes/local-data';
import { type Service, type ServiceSpec, type Task, UnaskedLoss } from '#proto/gen/swarm';

/** The problem ends after this time, because the user may have meant the change. */
export const listedMs = 24 * 3_600_000;
/** A service keeps its first losses, which have the data that it ran with for longest. */
const lossesMax = 10;

/** Says what the service lacks, or is undefined if it has that again. */
export function lossText(loss: UnaskedLoss, spec: ServiceSpec | undefined): string | undefined {
  const { mount, label, value } = loss;
  if (mount !== undefined) {
    if (mountsSource(spec?.task, mount)) return undefined;
    return `no longer has its data in ${dataText(mount)} at ${mount.target}`;
  }
  if (namedRoutesOf(spec).length === 0) return undefined;
  const [lost] = lostProtections({ [label]: value }, spec?.annotations?.labels ?? {});
  return lost && `has lost a protection of its routes (${lost.text})`;
}

export function listedLosses({ unaskedLosses, spec }: Service, nowMs: number): UnaskedLoss[] {
  return unaskedLosses.filter(
    (loss) => nowMs - msOfTimestamp(loss.at) < listedMs && lossText(loss, spec) !== undefined,
  );
}

function possibleLosses(before: ServiceSpec | undefined): Partial<UnaskedLoss>[] {
  const mounts = localDataOf(before?.task, before).map((mount) => ({
    // The options of a volume may have a password.
    mount: { ...mount, volumeOptions: undefined },
  }));
  const labels = namedRoutesOf(before).length > 0 ? (before?.annotations?.labels ?? {}) : {};
  const protections = lostProtections(labels, {}).map(({ label }) => ({
    label,
    value: labels[label] ?? '',
  }));
  return [...mounts, ...protections];
}

interface Transaction {
  readonly actor: string;
  readonly task: { where(index: 'service', id: string): readonly Task[] };
}

interface Update {
  readonly isUnasked: boolean;
  /** A rollback that no user has asked for. */
  readonly isAutomatic: boolean;
  readonly nowMs: number;
}

/** Returns the updated service with the losses of its update, if no user was asked about them. */
export function withUnaskedLosses(
  { actor, task }: Transaction,
  before: Service,
  after: Service,
  { isUnasked, isAutomatic, nowMs }: Update,
): Service {
  // A failed update may have ended before any container could write to its new mounts.
  const mayMatter = ({ mount }: Partial<UnaskedLoss>): boolean =>
    !isAutomatic ||
    mount === undefined ||
    task
      .where('service', before.id)
      .some(({ spec, status }) => status?.container?.containerId && mountsSource(spec, mount));
  const added = (isUnasked || isAutomatic ? possibleLosses(before.spec) : [])
    .filter(mayMatter)
    .map((loss) => UnaskedLoss.create({ ...loss, actor, isAutomatic, at: timestampOfMs(nowMs) }));
  const all = { ...after, unaskedLosses: [...before.unaskedLosses, ...added] };
  return { ...after, unaskedLosses: listedLosses(all, nowMs).slice(0, lossesMax) };
}
