/** Begins the recoveries of a rebuild, and notes which volumes are back. */
import { isShoalError, ShoalError } from '#lib/errors';
import { shortId } from '#lib/restic/problems';
import { quote } from '#lib/text/shell-quote';
import { beginRestore } from '#manager/data/backups/restore/begin';
import { lacksRestic } from '#manager/data/backups/restore/parts';
import type { Moment } from '#manager/data/volumes/identity';
import { openOperationsMax } from '#manager/data/volumes/limits';
import { volumesText } from '#manager/data/volumes/nodes';
import { Heirs } from '#manager/state/places/heirs';
import { type ServiceVolume, serviceVolumes } from '#manager/state/places/inventory';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { Destinations } from '#manager/tasks/scheduler/volumes/destination';
import { hostnameOf, isLost } from '#model/node/basics';
import { openOperations, operationOn } from '#model/volumes/operations';
import { reportedVolume } from '#model/volumes/report';
import { trackedOn } from '#model/volumes/tracked';
import {
  type Node,
  RebuildVolumeOutcome as Outcome,
  type Rebuild,
  type RebuildVolume,
} from '#proto/gen/swarm';
import { nameOn } from './plan.ts';

/** Volumes of one former node that return together. */
type Group = readonly RebuildVolume[];

function refusal(message: string): ShoalError {
  return new ShoalError('failed_precondition', message);
}

function claimOf(inventory: readonly ServiceVolume[], { nodeId, name }: RebuildVolume) {
  return inventory.find((one) => one.nodeId === nodeId && one.name === name);
}

/** The member that is the former machine itself, with the volume still on its disk. */
function heirOf(view: ReadTx, claim: ServiceVolume | undefined): Node | undefined {
  const place = claim?.record.places.find(
    ({ name, nodeId }) => name === claim.name && nodeId === claim.nodeId,
  );
  return place && new Heirs(view).of(place);
}

/**
 * Notes the volumes that have come back since the last step, also by a command of the user. Throws
 * `failed_precondition` if a machine that has got some is gone.
 */
export function withOutcomes(view: ReadTx, rebuild: Rebuild): Rebuild {
  const inventory = serviceVolumes(view);
  const volumes = rebuild.volumes.map((volume): RebuildVolume => {
    const { outcome, nodeId, name, toNodeId, toName } = volume;
    if (outcome === Outcome.RESTORED || outcome === Outcome.KEPT) return volume;
    if (operationOn(view, nodeId, toName || name) !== undefined) return volume;
    const claim = claimOf(inventory, volume);
    const hasArrived = trackedOn(view, toNodeId, toName) !== undefined;
    const hadBackup = outcome === Outcome.DUE || outcome === Outcome.LEFT;
    if (hadBackup && (hasArrived || claim === undefined))
      return { ...volume, outcome: Outcome.RESTORED, isSurplus: false };
    // A node that has survived finds the new manager by itself if that has the former address.
    const former = view.node.get(nodeId);
    const keeper = isLost(former) ? heirOf(view, claim) : former;
    if (keeper === undefined || hasArrived) return volume;
    return {
      ...volume,
      outcome: Outcome.KEPT,
      isSurplus: false,
      toNodeId: keeper.id,
      toName: name,
    };
  });
  refuseLostHolders(view, volumes);
  return { ...rebuild, volumes };
}

/** No task has run yet, so starting over loses nothing but time. */
function refuseLostHolders(view: ReadTx, volumes: readonly RebuildVolume[]): void {
  const isHeld = ({ outcome, toNodeId, toName }: RebuildVolume): boolean =>
    outcome === Outcome.KEPT || trackedOn(view, toNodeId, toName) !== undefined;
  const away = volumes.filter((one) => isHeld(one) && isLost(view.node.get(one.toNodeId)));
  if (away.length === 0) return;
  const what = volumesText([...new Set(away.map(({ toName }) => toName))]);
  throw refusal(
    `a new machine is down or removed, and it has ${what}: bring it back, or start over after ` +
      '"shoal swarm leave --force" and the removal of the restored volumes on the other machines',
  );
}

/** A task would take such a volume for its data. It may be what a rehearsal has left there. */
function refuseStrangers(view: ReadTx, { volumes }: Rebuild): void {
  const names = new Set(volumes.filter(({ toNodeId }) => toNodeId === '').map(({ name }) => name));
  for (const node of view.node.all().filter((one) => !isLost(one))) {
    const found = [...names].filter(
      (name) =>
        reportedVolume(node, name)?.nodeBound === true &&
        !volumes.some(({ toNodeId, toName }) => toNodeId === node.id && toName === name) &&
        trackedOn(view, node.id, name) === undefined &&
        operationOn(view, node.id, name) === undefined,
    );
    if (found.length === 0) continue;
    throw refusal(
      `node ${hostnameOf(node)} already has ${volumesText(found)} with other data: ` +
        `if you do not need that, run "shoal volume rm ${found.join(' ')}" on that machine`,
    );
  }
}

interface Way {
  readonly to: Node;
  /** In the order of the group. */
  readonly names: readonly string[];
}

class Recoveries {
  readonly #tx: WriteTx;
  readonly #rebuild: Rebuild;
  readonly #moment: Moment;
  readonly #inventory: readonly ServiceVolume[];

  constructor(tx: WriteTx, rebuild: Rebuild, moment: Moment) {
    this.#tx = tx;
    this.#rebuild = rebuild;
    this.#moment = moment;
    this.#inventory = serviceVolumes(tx);
  }

  /** Returns the group with its destination, or as it was if its turn has not come. */
  begin(group: Group): Group {
    const tx = this.#tx;
    const [due] = group.filter(({ outcome }) => outcome === Outcome.DUE);
    if (due === undefined || openOperations(tx).length >= openOperationsMax) return group;
    const { nodeId: fromNodeId, toName, name } = due;
    if (operationOn(tx, fromNodeId, toName || name) !== undefined) return group;
    const way = this.#wayOf(group, fromNodeId);
    const volumes = group.map(({ backup }, at) => ({
      name: way.names[at] ?? '',
      // With an id of its own, a rehearsal's copy can never pass for production's data.
      backup: backup && this.#rebuild.isRehearsal ? { ...backup, volumeId: '' } : backup,
    }));
    const request = { volumes, fromNodeId, toNodeId: way.to.id, isRecovery: true };
    beginRestore(tx, { ...request, target: due.backup?.target ?? '' }, this.#moment);
    return group.map((one, at) => ({ ...one, toNodeId: way.to.id, toName: way.names[at] ?? '' }));
  }

  #wayOf(group: Group, fromNodeId: string): Way {
    const former = this.#rebuild.nodes.find(({ id }) => id === fromNodeId);
    const successor = this.#tx.node.get(former?.successorId ?? '');
    const names = group.map(({ name }) => name);
    if (!group[0]?.isTied) return { to: this.#destination(names, fromNodeId, successor), names };
    if (successor === undefined) {
      throw refusal(`${volumesText(names)} must wait for the successor of ${former?.hostname}`);
    }
    const there = group.map((volume) => {
      const claim = claimOf(this.#inventory, volume);
      return claim ? nameOn(claim, successor) : volume.name;
    });
    return { to: successor, names: there };
  }

  /** The successor, unless it cannot run the tasks. */
  #destination(names: readonly string[], fromNodeId: string, successor: Node | undefined): Node {
    const destinations = new Destinations(this.#tx, this.#inventory);
    const request = { names, fromNodeId, objection: lacksRestic };
    try {
      return destinations.choose({ ...request, toNodeId: successor?.id });
    } catch (error) {
      if (!isShoalError(error) || successor === undefined) throw error;
      return destinations.choose(request);
    }
  }
}

/** Throws `failed_precondition` if a volume fits on no node. Nothing has begun then. */
export function beginRecoveries(tx: WriteTx, stored: Rebuild, moment: Moment): Rebuild {
  const rebuild = withOutcomes(tx, stored);
  refuseStrangers(tx, rebuild);
  const recoveries = new Recoveries(tx, rebuild, moment);
  const volumes = [...Map.groupBy(rebuild.volumes, ({ group }) => group).values()].flatMap(
    (group) => {
      const wanted = group.filter(({ outcome }) => !staysBehind.includes(outcome));
      return [...recoveries.begin(wanted), ...group.filter((one) => !wanted.includes(one))];
    },
  );
  return { ...rebuild, volumes };
}

const staysBehind: readonly Outcome[] = [Outcome.RESTORED, Outcome.KEPT, Outcome.LEFT];

export function loadCommandText({
  loadTask,
  loadCommand,
}: Pick<RebuildVolume, 'loadTask' | 'loadCommand'>): string {
  return `shoal service exec ${loadTask} -- sh -c ${quote(loadCommand)}`;
}

function unloadedNote(volume: RebuildVolume): string {
  const { name, backup } = volume;
  return (
    `The load of the dump in volume ${name} was SKIPPED, so check its database. The next backup ` +
    `overwrites the dump, and "shoal backup restore ${name} --id ${shortId(backup?.id ?? '')}" brings ` +
    `it back. Only if the data is missing, run: ${loadCommandText(volume)}`
  );
}

/** Leaves the backups of these volumes in the target, with those of the same tasks, and loads none. */
export function withoutVolumes(rebuild: Rebuild, names: readonly string[]): Rebuild {
  const unknown = names.find((name) => !rebuild.volumes.some((one) => one.name === name));
  if (unknown !== undefined) {
    throw new ShoalError('invalid_argument', `no service in the backup has a volume ${unknown}`);
  }
  const named = rebuild.volumes.filter(({ name }) => names.includes(name));
  const volumes = rebuild.volumes.map((volume): RebuildVolume => {
    if (!named.some(({ group }) => group === volume.group)) return volume;
    const skipped = { ...volume, loadCommand: '', isSurplus: false, passedOver: [] };
    if (volume.outcome !== Outcome.DUE) return skipped;
    return { ...skipped, outcome: Outcome.LEFT, reason: 'you have skipped it' };
  });
  const unloaded = rebuild.volumes.filter(
    ({ loadCommand, outcome }, at) =>
      outcome === Outcome.RESTORED && loadCommand !== volumes[at]?.loadCommand,
  );
  return { ...rebuild, volumes, notes: [...rebuild.notes, ...unloaded.map(unloadedNote)] };
}
