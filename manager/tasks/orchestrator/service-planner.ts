/** Makes the plan of one service from a view: for the slots that need attention, if that is enough. */

import type { Random } from '#lib/random';
import { dataNodeOf } from '#manager/state/places/homes';
import { type ReadTx, slotKey } from '#manager/state/store/types';
import { newTaskId } from '#model/base/container-ids';
import { runsInCopies } from '#model/schedule/status';
import type { ServiceMode } from '#model/service/defaults';
import type { Timestamp } from '#proto/gen/google';
import type { Node, Service, Task } from '#proto/gen/swarm';
import { planGlobal } from './global/plan.ts';
import { planHeldService } from './held-service.ts';
import { planGlobalJob } from './jobs/global-job.ts';
import { planReplicatedJob } from './jobs/replicated-job.ts';
import type { Plan, PlanInput } from './plan.ts';
import { QuietSlots } from './quiet-slots.ts';
import { planReplicated } from './replicated/plan.ts';
import { compareSlotKeys, type Grouping, type SlotKey, slotKeyOf } from './slot.ts';
import type { StoredTimes } from './stored-times.ts';
import { SpecComparer } from './update/spec-comparer.ts';

interface ModeRules {
  readonly plan: (info: PlanInput) => Plan;
  readonly grouping: Grouping;
  /** The concurrency and the end of a job depend on all of its slots. */
  readonly mayOmitSlots: boolean;
}

const modeRules: Readonly<Record<ServiceMode, ModeRules>> = {
  replicated: { plan: planReplicated, grouping: 'by-number', mayOmitSlots: true },
  global: { plan: planGlobal, grouping: 'by-node', mayOmitSlots: true },
  'replicated-job': { plan: planReplicatedJob, grouping: 'by-number', mayOmitSlots: false },
  'global-job': { plan: planGlobalJob, grouping: 'by-node', mayOmitSlots: false },
};

export interface Planned {
  readonly plan: Plan;
  /** The number of tasks that were looked at. */
  readonly cost: number;
}

export class ServicePlanner {
  readonly #rules: ModeRules;
  readonly #random: Random;
  readonly #times: StoredTimes;
  readonly #comparer = new SpecComparer();
  readonly #leadsSince: Timestamp;
  /** By service id. */
  readonly #quiet = new Map<string, QuietSlots>();
  readonly #watchingNodes = new Set<string>();

  constructor(mode: ServiceMode, random: Random, times: StoredTimes) {
    this.#rules = modeRules[mode];
    this.#random = random;
    this.#times = times;
    this.#leadsSince = times.timeline.mark();
  }

  /** Whether each node is a slot of each service. */
  get isByNode(): boolean {
    return this.#rules.grouping === 'by-node';
  }

  /** The services whose last plan has looked at nodes that have none of their tasks. */
  get watchingNodes(): ReadonlySet<string> {
    return this.#watchingNodes;
  }

  /** The task or its node has changed. */
  touchTask(task: Task): void {
    this.#quiet.get(task.serviceId)?.touch(slotKeyOf(task, this.#rules.grouping));
  }

  /** The node has changed, which is a slot of this service. */
  touchNode(serviceId: string, nodeId: string): void {
    this.#quiet.get(serviceId)?.touch({ slot: 0, nodeId });
  }

  /** The next plan of the service looks at all slots. Call this if a plan is not carried out. */
  forget(serviceId: string): void {
    this.#quiet.delete(serviceId);
    this.#watchingNodes.delete(serviceId);
  }

  /** The next plan of each service looks at all slots. */
  forgetAll(): void {
    this.#quiet.clear();
  }

  plan(view: ReadTx, service: Service): Planned {
    this.#watchingNodes.delete(service.id);
    const quiet = this.#quiet.get(service.id);
    const isValid = quiet?.isValidFor(service, view.cluster.all()[0]) === true;
    return (isValid && this.#planSome(view, service, quiet)) || this.#planAll(view, service);
  }

  /** The plan for all slots. `plan` must give the same steps. */
  planFromScratch(view: ReadTx, service: Service): { info: PlanInput; plan: Plan } {
    const info = this.#info(view, service, view.task.where('service', service.id));
    const isHeld = service.runsInDocker || service.awaitsData || runsInCopies(service);
    return { info, plan: isHeld ? planHeldService(info) : this.#rules.plan(info) };
  }

  #planSome(view: ReadTx, service: Service, quiet: QuietSlots): Planned | undefined {
    const { keys, omitted } = quiet.select();
    const tasks = keys.flatMap((key) => this.#tasksOfSlot(view, service.id, key));
    const whole = this.#info(view, service, tasks);
    const ofSlots = (): readonly Node[] =>
      keys.toSorted(compareSlotKeys).flatMap(({ nodeId }) => view.node.get(nodeId) ?? []);
    const info = { ...whole, omittedSlots: omitted, nodes: this.isByNode ? ofSlots : whole.nodes };
    const plan = this.#rules.plan(info);
    if (plan.spansSlots || !quiet.update(info)) return undefined;
    return { plan, cost: tasks.length };
  }

  #planAll(view: ReadTx, service: Service): Planned {
    const { grouping, mayOmitSlots } = this.#rules;
    const { info, plan } = this.planFromScratch(view, service);
    const { tasks } = info;
    const hasMany = this.isByNode || tasks.length > 1;
    const isKept = mayOmitSlots && hasMany && !plan.spansSlots;
    const quiet = isKept ? QuietSlots.of(service, info, grouping) : undefined;
    if (quiet === undefined) this.#quiet.delete(service.id);
    else this.#quiet.set(service.id, quiet);
    return { plan, cost: tasks.length };
  }

  #tasksOfSlot(view: ReadTx, serviceId: string, { slot, nodeId }: SlotKey): readonly Task[] {
    if (!this.isByNode) return view.task.where('slot', slotKey(serviceId, slot));
    const tasks =
      nodeId === '' ? view.task.where('service', serviceId) : view.task.where('node', nodeId);
    return tasks.filter((task) => task.serviceId === serviceId && task.nodeId === nodeId);
  }

  #info(view: ReadTx, service: Service, tasks: readonly Task[]): PlanInput {
    const times = this.#times;
    const nowMs = times.timeline.now();
    const nodeOf = (nodeId: string): Node | undefined => {
      const node = view.node.get(nodeId);
      return node && times.node(node);
    };
    const named = (name: string): Service | undefined => {
      const [other] = view.service.where('name', name.toLowerCase());
      return other && times.service(other);
    };
    const tasksOf = (serviceId: string): readonly Task[] =>
      view.task.where('service', serviceId).map((task) => times.task(task));
    const watch = <T>(result: T): T => {
      this.#watchingNodes.add(service.id);
      return result;
    };
    return {
      service: times.service(service),
      tasks: tasks.map((task) => times.task(task)),
      omittedSlots: 0,
      nodeOf,
      others: {
        named,
        all: () => view.service.all(),
        tasksOf,
        nodeOf: (nodeId) => watch(nodeOf(nodeId)),
      },
      tasksOn: (nodeId) => view.task.where('node', nodeId),
      dataNodeOf: (task) => dataNodeOf(view, task),
      nodes: () => watch(view.node.all()),
      cluster: view.cluster.all()[0],
      nowMs,
      leadsSinceMs: times.timeline.msOf(this.#leadsSince),
      newId: () => newTaskId(this.#random),
      runTimes: times.runTimes,
      comparer: this.#comparer,
    };
  }
}
