/**
 * Compares a task's spec with that of its service. Specs are immutable and the tasks of one
 * revision share theirs, so the result for each pair is cached.
 */

import { deepEqual } from '#model/base/equal';
import { stopGraceMs } from '#model/service/defaults';
import { hasSameReservations, makesSameContainer } from '#model/updates/container-identity';
import { type Driver, Placement, TaskSpec } from '#proto/gen/swarm';

export interface SpecDifference {
  /** Needs another container. */
  readonly container: boolean;
  /** The placement differs. */
  readonly placement: boolean;
  /** The reserved resources differ. */
  readonly reservations: boolean;
  /** Anything differs, for example the restart policy or the tag of the same image. */
  readonly text: boolean;
  /** The task's spec with the service's current stop grace period. */
  readonly withGrace: TaskSpec;
}

interface Compared {
  readonly other: TaskSpec;
  readonly defaultLog: Driver | undefined;
  readonly difference: SpecDifference;
}

const noSpec = TaskSpec.create();
const noPlacement = Placement.create();

export class SpecComparer {
  readonly #known = new WeakMap<TaskSpec, Compared>();

  /** `defaultLog` is the cluster's log driver, for specs without one. */
  compare(
    task: TaskSpec = noSpec,
    requested: TaskSpec = noSpec,
    defaultLog?: Driver,
  ): SpecDifference {
    const known = this.#known.get(task);
    if (known?.other === requested && known.defaultLog === defaultLog) return known.difference;
    const difference =
      task === requested ? noDifference(task) : compareSpecs(task, requested, defaultLog);
    this.#known.set(task, { other: requested, defaultLog, difference });
    return difference;
  }
}

function noDifference(spec: TaskSpec): SpecDifference {
  return {
    container: false,
    placement: false,
    reservations: false,
    text: false,
    withGrace: spec,
  };
}

function compareSpecs(
  task: TaskSpec,
  requested: TaskSpec,
  defaultLog: Driver | undefined,
): SpecDifference {
  return {
    container: !makesSameContainer(task, requested, defaultLog),
    placement: !deepEqual(task.placement ?? noPlacement, requested.placement ?? noPlacement),
    reservations: !hasSameReservations(task, requested),
    text: !deepEqual(task, requested),
    withGrace: withGraceOf(task, requested),
  };
}

function withGraceOf(task: TaskSpec, requested: TaskSpec): TaskSpec {
  if (task.container === undefined || stopGraceMs(task) === stopGraceMs(requested)) return task;
  const stopGracePeriod = requested.container?.stopGracePeriod;
  return { ...task, container: { ...task.container, stopGracePeriod } };
}
