/** The specs with which Docker keeps a service stopped, and starts it again. Pure. */

import { exactInteger, parseExact, stringifyExact } from '#lib/text/exact-json';
import { storedForceCount } from '#model/service/force-count';
import type { TaskJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson, UpdateConfigJson } from '#services/shared/api-types/specs';

const parkedLabel = 'moved-to-shoal';
/** No node has this id. It also holds when an operator scales the service in Docker. */
export const parkedConstraint = `node.id==${parkedLabel}`;
const returningLabel = 'returning-from-shoal';

/** Replaces all tasks together, and never pauses or rolls back. */
const allAtOnce: UpdateConfigJson = {
  Parallelism: 0,
  FailureAction: 'continue',
  MaxFailureRatio: 1,
  Order: 'stop-first',
};

/** Also tells whether a task was made from a parked spec, and so can never start. */
export function isParked({ Placement }: Pick<TaskJson['Spec'], 'Placement'>): boolean {
  return Placement?.Constraints?.includes(parkedConstraint) === true;
}

/** The number of the stage that a service on its way back has reached, from 0. */
export function stageOf({ Labels }: ServiceSpecJson): number | undefined {
  const number = /^stage (\d+)/.exec(Labels?.[returningLabel] ?? '')?.[1];
  return number === undefined ? undefined : Number(number) - 1;
}

/** Whether a takeover wrote this spec, or an operator derived it from such a spec. */
export function isMarked(spec: ServiceSpecJson): boolean {
  const isLabelled = spec.Labels?.[parkedLabel] !== undefined || stageOf(spec) !== undefined;
  return isLabelled || isParked(spec.TaskTemplate);
}

/** If not, Docker counts an ended task as its replica, and starts no other. */
export function restartsAlways({ TaskTemplate }: ServiceSpecJson): boolean {
  const { Condition = 'any', MaxAttempts = 0 } = TaskTemplate.RestartPolicy ?? {};
  return Condition === 'any' && MaxAttempts === 0;
}

export function replicasOf({ Mode }: ServiceSpecJson): number | undefined {
  return Mode?.Replicated === undefined ? undefined : (Mode.Replicated.Replicas ?? 1);
}

function constrain({ TaskTemplate }: ServiceSpecJson, constraints: readonly string[]): void {
  const { Placement } = TaskTemplate;
  const Constraints = [...(Placement?.Constraints ?? []), ...constraints];
  TaskTemplate.Placement = { ...Placement, Constraints };
}

export function parkedSpec(specJson: string, groupName: string): string {
  const spec = parseExact<ServiceSpecJson>(specJson);
  const note = `This service runs in Shoal: deploy it there. "shoal takeover undo ${groupName}" gives it back to Docker.`;
  spec.Labels = { ...spec.Labels, [parkedLabel]: note };
  spec.UpdateConfig = allAtOnce;
  constrain(spec, [parkedConstraint]);
  if (replicasOf(spec) !== undefined) spec.Mode = { Replicated: { Replicas: 0 } };
  const ports = spec.EndpointSpec?.Ports ?? [];
  const ofMesh = ports.filter(({ PublishMode }) => PublishMode !== 'host');
  // If the list changes, Docker gives new numbers to the ports whose numbers it has chosen. It stops
  // listening on a port without tasks in any case.
  if (ofMesh.length > 0 && ofMesh.every(({ PublishedPort }) => PublishedPort)) {
    spec.EndpointSpec = {
      ...spec.EndpointSpec,
      Ports: ports.filter((one) => !ofMesh.includes(one)),
    };
  }
  return stringifyExact(spec);
}

/** The spec that a service has after an undo. */
export function restoredSpec(specJson: string): string {
  const spec = parseExact<ServiceSpecJson>(specJson);
  if (spec.Mode?.Global === undefined || restartsAlways(spec)) return specJson;
  // Docker keeps the stopped tasks of a global service, and replaces them only if they are outdated.
  const count = exactInteger(spec.TaskTemplate.ForceUpdate) ?? 0n;
  spec.TaskTemplate.ForceUpdate = storedForceCount(count + 1n);
  return stringifyExact(spec);
}

/** Limits where Docker may start the next replicas. */
export interface Pin {
  readonly replicas: number;
  readonly constraints: readonly string[];
  readonly replicasPerNodeMax: number;
}

/** Its tasks differ from those of `restoredSpec` only in their placement, so they keep running. */
export function returningSpec(specJson: string, stage: number, pin: Pin | undefined): string {
  const spec = parseExact<ServiceSpecJson>(restoredSpec(specJson));
  const note = `stage ${stage + 1}: "shoal takeover undo" restores the spec of this service`;
  spec.Labels = { ...spec.Labels, [returningLabel]: note };
  spec.UpdateConfig = allAtOnce;
  if (pin !== undefined) {
    constrain(spec, pin.constraints);
    const { TaskTemplate } = spec;
    TaskTemplate.Placement = { ...TaskTemplate.Placement, MaxReplicas: pin.replicasPerNodeMax };
    spec.Mode = { Replicated: { Replicas: pin.replicas } };
  }
  return stringifyExact(spec);
}
