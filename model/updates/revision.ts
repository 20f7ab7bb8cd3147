/**
 * Tells whether a task is up to date with its service. A task of an older revision is, too, if the
 * current spec results in the same container.
 */
import {
  type Driver,
  type Node,
  type Placement,
  type Service,
  type Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { nodeMatches, parseConstraints } from '../base/constraint.ts';
import { deepEqual } from '../base/equal.ts';
import { hasSameHostPorts, hasSameReservations, makesSameContainer } from './container-identity.ts';

/**
 * `node` is the task's node, if it has one. A new placement matters only if it excludes that node.
 * `defaultLog` is the cluster's log driver, for specs without one.
 */
export function matchesSpec(
  task: Task,
  service: Service,
  node: Node | undefined,
  defaultLog?: Driver,
): boolean {
  if ((task.specVersion?.index ?? 0) === (service.specVersion?.index ?? 0)) return true;
  const made = task.spec ?? TaskSpec.create();
  const requested = service.spec?.task ?? TaskSpec.create();
  if (!makesSameContainer(made, requested, defaultLog)) return false;
  if (!hasSameReservations(made, requested)) return false;
  if (!deepEqual(made.placement, requested.placement) && !fits(requested.placement, node))
    return false;
  return hasSameHostPorts(task.endpoint?.spec, service.spec?.endpoint);
}

function fits(placement: Placement | undefined, node: Node | undefined): boolean {
  return node !== undefined && nodeMatches(parseConstraints(placement?.constraints ?? []), node);
}
