/** The reasons for which a stack is not copied. */

import { ShoalError } from '#lib/errors';
import { shortId } from '#lib/restic/problems';
import { copiesMax, lifetimeMsMax } from '#manager/data/copies/limits';
import { volumesText } from '#manager/data/volumes/nodes';
import { stackCopies } from '#manager/model/stack-copies';
import { storedDeployments } from '#manager/state/history/records';
import { mayHaveData } from '#manager/state/places/places';
import { allRecords } from '#manager/state/places/records';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { followedStacks } from '#model/git/followed';
import { hostnameOf, isLost } from '#model/node/basics';
import {
  type CopyStackRequest,
  RebuildVolumeOutcome as Outcome,
  type RebuildVolume,
} from '#proto/gen/swarm';

/** Leaves room for the names of services, which have 63 characters. */
const namePattern = /^[a-zA-Z0-9][\w-]{0,39}$/;

const refusal = (why: string): ShoalError => new ShoalError('failed_precondition', why);

export function validateRequest({ stack, lifetimeMs }: CopyStackRequest): void {
  if (!namePattern.test(stack)) {
    const rule = 'write up to 40 letters, digits, "_" and "-", with a letter or digit first';
    throw new ShoalError('invalid_argument', `the name of the copy is not valid: ${rule}`);
  }
  if (lifetimeMs > lifetimeMsMax) {
    const days = lifetimeMsMax / 86_400_000;
    throw new ShoalError('invalid_argument', `a copy lasts at most ${days} days: lower --expires`);
  }
}

/** The network of a removed copy stays until its last task has ended. */
function absentHolder(view: ReadTx, copyId: string): string | undefined {
  if (copyId === '' || stackCopies.all(view).some(({ id }) => id === copyId)) return undefined;
  const nodeId = view.task.all().find((task) => task.copyId === copyId)?.nodeId;
  const node = view.node.get(nodeId ?? '');
  return node && `node ${hostnameOf(node)} keeps the name of a removed copy until it is back`;
}

/** What has the name, or a name that the copy might need. It would be mistaken for the copy's. */
function holderOf(view: ReadTx, stack: string): string | undefined {
  const fits = (name = ''): boolean => name.toLowerCase().startsWith(`${stack.toLowerCase()}_`);
  for (const table of ['service', 'network', 'secret', 'config'] as const) {
    const found = view[table]
      .all()
      .find(({ spec }) => stackOf(spec?.annotations) === stack || fits(spec?.annotations?.name));
    if (found === undefined) continue;
    return absentHolder(view, found.copyId) ?? `${table} ${found.spec?.annotations?.name} exists`;
  }
  for (const node of view.node.all()) {
    const volume = node.description?.volumes.find(({ name }) => fits(name));
    const state = isLost(node) ? ', which is down,' : '';
    if (volume !== undefined) return `node ${hostnameOf(node)}${state} has a volume ${volume.name}`;
  }
  const hasPast =
    storedDeployments(view, stack).length > 0 ||
    followedStacks.get(view, stack) !== undefined ||
    allRecords(view).some(
      ({ serviceName, places }) =>
        fits(serviceName) && places.some((place) => mayHaveData(place, (id) => view.node.get(id))),
    );
  return hasPast
    ? `the swarm remembers data or deployments of an ordinary stack ${stack}`
    : undefined;
}

/** Call it again in the transaction that stores the record. */
export function refuseCopy(view: ReadTx, { source, stack }: CopyStackRequest): void {
  const services = view.service.all().filter(({ spec }) => stackOf(spec?.annotations) === source);
  if (source === '' || services.length === 0)
    throw new ShoalError('not_found', 'it has no services; "shoal stack ls" lists the stacks');
  const origin = stackCopies.get(view, source)?.source;
  if (origin !== undefined) throw refusal(`it is a copy, and has no backups; copy ${origin}`);
  if (services.some(({ runsInDocker }) => runsInDocker))
    throw refusal('it still runs in Docker; move it first');
  const other = stackCopies.get(view, stack);
  const holder = other ? `${stack} is a copy of ${other.source}` : holderOf(view, stack);
  if (holder !== undefined) throw refusal(`${holder}; choose another name for the copy`);
  if (stackCopies.resources(view).length >= copiesMax)
    throw refusal(`the swarm has ${copiesMax} copies; remove one with "shoal stack rm"`);
}

function lackText(volumes: readonly RebuildVolume[]): string {
  return volumes
    .map(({ name, reason }) => `${name} would start empty, because ${reason}`)
    .join('; ');
}

export function refuseEmptyVolumes(volumes: readonly RebuildVolume[]): void {
  const lost = volumes.filter(({ outcome }) => outcome === Outcome.LOST);
  if (lost.length === 0) return;
  const name = lost.find(({ nodeId }) => nodeId !== '')?.name;
  const backUp = name === undefined ? '' : `run "shoal backup run ${name}", or `;
  throw refusal(`${lackText(lost)}; ${backUp}add --allow-empty`);
}

/** A drill is about the backups that the stack should have. Its job judges what starts empty. */
export function refuseFaultyBackups(
  volumes: readonly RebuildVolume[],
  hasSettings: (volume: RebuildVolume) => boolean,
): void {
  const missing = volumes.filter((one) => one.outcome === Outcome.LOST && hasSettings(one));
  if (missing.length > 0) throw refusal(lackText(missing));
  for (const { name, passedOver } of volumes)
    for (const { id, flaw } of passedOver)
      throw refusal(
        `backup ${shortId(id)} of ${volumesText([name])} cannot be used, because ${flaw}`,
      );
  if (volumes.every(({ backup }) => backup === undefined))
    throw refusal('none of its volumes has a backup');
}
