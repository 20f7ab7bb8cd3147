/** Splits a task's reservations into one condition each, which tells what the nodes have left. */
import { humanMemory } from '#lib/text/memory';
import { resourceFilter } from '#manager/tasks/scheduler/filters/resource';
import { genericAmounts, type NodeInfo, reservationsOf } from '#manager/tasks/scheduler/node-info';
import { memoryBytesMin } from '#model/base/limits';
import { isRunning } from '#model/base/task-state';
import { ResourceRequirements, Resources, type Task, TaskSpec } from '#proto/gen/swarm';
import { type Hint, hint, nodeName, type Scope, updateHint } from './finding.ts';
import type { Condition } from './refusals.ts';

const MiB = 1024 * 1024;
/** A hundredth of a CPU: the step in which smaller reservations are proposed. */
const cpuStepNanos = 1e7;

interface Measure {
  /** The part of the reservations that this measures. */
  readonly part: Partial<Resources>;
  readonly unit: string;
  readonly amountOf: (resources: Resources) => number;
  readonly reservedOn: (info: NodeInfo) => number;
  readonly text: (amount: number) => string;
  /** The flags that reserve at most this much; none if that is too little. */
  readonly flags: (amount: number) => readonly string[];
}

function measuresOf({ nanoCpus, memoryBytes, generic }: Resources): Measure[] {
  const cpu: Measure = {
    part: { nanoCpus },
    unit: nanoCpus === 1e9 ? 'CPU' : 'CPUs',
    amountOf: (resources) => resources.nanoCpus,
    reservedOn: (info) => info.reservedNanoCpus,
    text: (nanos) => String(nanos / 1e9),
    flags: (nanos) =>
      nanos < cpuStepNanos ? [] : ['--reserve-cpu', `${Math.floor(nanos / cpuStepNanos) / 100}`],
  };
  const memory: Measure = {
    part: { memoryBytes },
    unit: 'of memory',
    amountOf: (resources) => resources.memoryBytes,
    reservedOn: (info) => info.reservedMemoryBytes,
    text: humanMemory,
    flags: (bytes) =>
      bytes < memoryBytesMin ? [] : ['--reserve-memory', `${Math.floor(bytes / MiB)}M`],
  };
  const others = [...genericAmounts(generic).keys()].map((kind): Measure => {
    const ofKind = generic.filter((one) => genericAmounts([one]).has(kind));
    const names = ofKind.flatMap(({ namedResourceSpec }) => namedResourceSpec?.value ?? []);
    return {
      part: { generic: ofKind },
      unit: names.length === 0 ? kind : `${kind} (${names.join(', ')})`,
      amountOf: (resources) => genericAmounts(resources.generic).get(kind) ?? 0,
      reservedOn: (info) => info.reservedGeneric.get(kind) ?? 0,
      text: String,
      flags: () => [],
    };
  });
  return [cpu, memory, ...others];
}

export function resourceConditions(scope: Scope, task: Task): Omit<Condition, 'name'>[] {
  const wanted = reservationsOf(task) ?? Resources.create();
  return measuresOf(wanted).flatMap((measure) => {
    const { part, unit, text, amountOf } = measure;
    const resources = ResourceRequirements.create({ reservations: Resources.create(part) });
    const filter = resourceFilter({ ...task, spec: TaskSpec.create({ resources }) });
    if (filter === undefined) return [];
    return {
      filter,
      reason: `needs ${text(amountOf(wanted))} ${unit}`,
      detail: (info) => `${text(freeOn(info, measure))} of ${text(totalOn(info, measure))} free`,
      nearness: (info) => freeOn(info, measure),
      hints: (info) => hintsFor(scope, info, measure, amountOf(wanted)),
    };
  });
}

function totalOn({ node }: NodeInfo, { amountOf }: Measure): number {
  return amountOf(node.description?.resources ?? Resources.create());
}

function freeOn(info: NodeInfo, measure: Measure): number {
  return Math.max(0, totalOn(info, measure) - measure.reservedOn(info));
}

function hintsFor(scope: Scope, info: NodeInfo, measure: Measure, wanted: number): Hint[] {
  const name = nodeName(scope, info.node);
  const flags = measure.flags(freeOn(info, measure));
  const couldFit = totalOn(info, measure) >= wanted;
  // The update would also take the reservation from the replicas that run with it.
  const isInUse = scope.view.task
    .where('service', scope.service.id)
    .filter(isRunning)
    .some((task) => measure.amountOf(reservationsOf(task) ?? Resources.create()) >= wanted);
  const lower = isInUse
    ? hint(`If all replicas need no more, update the service with ${flags.join(' ')}`)
    : updateHint(scope, `If the task needs no more, reserve what ${name} has left`, ...flags);
  return [
    ...(flags.length === 0 ? [] : [lower]),
    couldFit
      ? hint(`Make room on ${name}; this lists its tasks`, 'node', 'ps', name)
      : hint(`Give ${name} at least ${measure.text(wanted)} ${measure.unit}`),
  ];
}
