/**
 * Drains and reboots one node after the other. A label of the node holds its former availability
 * and boot id, so a repeated command finds out what is left to do.
 */

import { messageOf } from '#lib/errors';
import { Exit } from '#lib/process/exit';
import { isHarmful } from '#model/base/finding';
import { type RebootMark, withRebootMark } from '#model/node/reboot';
import { settings } from '#model/settings/table';
import { routeLabel } from '#model/settings/types/route';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import { delay } from '#services/shared/client/wait';
import { mayLeaveData } from './folders.ts';
import { handOverPrimaries } from './hand-over.ts';
import {
  batchOf,
  type Counts,
  endedBatch,
  fullCount,
  isOpen,
  isSameAs,
  majorityWarnings,
  markOf,
  nameOf,
  otherRebootProblem,
  planReboot,
  primariesOn,
  runningCounts,
  shortages,
} from './plan.ts';
import {
  awaitReturn,
  awaitServices,
  awaitStep,
  inTurn,
  refuse,
  requireMajority,
  survey,
} from './steps.ts';
import {
  canSpareReplica,
  drainedProblem,
  folderUsers,
  indispensable,
  lastingLosses,
  leftBehind,
  runs,
  volumeUsers,
} from './tasks.ts';
import type { Member, Plan, Upkeep } from './types.ts';

export interface RebootOptions {
  readonly ifRequired: boolean;
  readonly movesVolumes: boolean;
  /** Whether to stop the tasks that cannot leave their node. */
  readonly stopsTasks: boolean;
  /** How long a balancer takes to notice that a health check fails, or passes again. */
  readonly balancerMs: number;
  readonly localBootId: string;
}

type OpenMark = Extract<RebootMark, { kind: 'open' }>;

function hasRoute({ Spec }: ServiceJson): boolean {
  return Spec.Labels?.[routeLabel] !== undefined;
}

class Reboot {
  readonly #upkeep: Upkeep;
  readonly #options: RebootOptions;
  /** 0 without routes. */
  #balancerMs = 0;

  constructor(upkeep: Upkeep, options: RebootOptions) {
    this.#upkeep = upkeep;
    this.#options = options;
  }

  async run(selected: readonly NodeJson[]): Promise<void> {
    const upkeep = this.#upkeep;
    const { swarm, machines } = upkeep;
    for (const node of selected.filter(isOpen)) {
      await awaitStep(upkeep, node, 'the machine', () => machines.read(node).then(() => undefined));
    }
    const members = await survey(upkeep, selected);
    const nodes = await swarm.nodes();
    const request = { ...this.#options, batch: batchOf(selected), nowMs: upkeep.nowMs() };
    const services = await swarm.services();
    const { turns, problems } = planReboot(nodes, members, request, services);
    refuse(problems);
    if (services.some(hasRoute)) this.#balancerMs = this.#options.balancerMs;
    if (turns.length === 0) upkeep.print('No node needs a reboot');
    if (!(await upkeep.agree(await this.#describe(nodes, turns, services)))) return;
    for (const [index, member] of turns.entries()) {
      await inTurn(member.node, () => this.#takeTurn(member, request.batch));
      upkeep.print(`Node ${nameOf(member.node)} has rebooted`);
      if (index < turns.length - 1) await this.#letBalancersSee(member.node, 'is back');
    }
    await this.#removeMarks(selected, request.batch);
    if (turns.length === 0) return;
    upkeep.print('Tasks do not move back by themselves: "shoal service rebalance" spreads them');
  }

  /** The label that goes last says that the batch has ended, so an interruption repeats no reboot. */
  async #removeMarks(selected: readonly NodeJson[], batch: string): Promise<void> {
    const [last, ...others] = (await this.#upkeep.swarm.nodes()).filter(
      (node) => markOf(node)?.kind === 'done' && selected.some(isSameAs(node)),
    );
    if (last === undefined) return;
    const ended = { kind: 'done', batch: endedBatch(batch), atMs: this.#upkeep.nowMs() } as const;
    if (others.length > 0) await this.#set(last, ended);
    for (const node of [...others, last]) await this.#set(node, undefined);
  }

  async #describe(
    nodes: readonly NodeJson[],
    turns: readonly Member[],
    services: readonly ServiceJson[],
  ): Promise<Plan> {
    const { movesVolumes, localBootId } = this.#options;
    const steps: Plan['steps'][number][] = [];
    const warnings = majorityWarnings(nodes, turns);
    const waiting = new Set<string | undefined>();
    for (const { node, facts } of turns) {
      const tasks = await this.#upkeep.swarm.tasksOn(node);
      if (isOpen(node)) for (const { ServiceID } of tasks) waiting.add(ServiceID);
      refuse(drainedProblem(node, tasks));
      warnings.push(...lastingLosses(node, tasks, services, movesVolumes));
      // A replica with a folder returns with its node.
      const left = (await this.#upkeep.swarm.leftFiles(node)).filter(isHarmful);
      warnings.push(...left.flatMap(({ Kind, Text }) => (Kind === 'folder-left' ? [] : Text)));
      const tied = folderUsers(tasks, services)
        .filter((one) => !mayLeaveData(one))
        .map(({ Spec }) => Spec.Name)
        .join(', ');
      const users = volumeUsers(tasks, services).join(', ');
      const fate = movesVolumes ? 'moves with its volumes' : 'stops until the node is back';
      const parts = [
        isOpen(node) ? 'finish its reboot' : 'drain and reboot',
        ...(users === '' ? [] : [`what has local volumes ${fate}: ${users}`]),
        ...(tied === '' ? [] : [`what has data in folders stops until the node is back: ${tied}`]),
        ...primariesOn(node, services).map((name) => `${name} needs a new primary`),
        ...(facts.bootId === localBootId ? ['this machine: repeat the command afterwards'] : []),
      ];
      steps.push({ node, text: parts.join('; ') });
    }
    const short = shortages(services.filter(({ ID }) => turns.length > 0 && !waiting.has(ID)));
    return {
      steps,
      warnings: [...warnings, ...short.map((text) => `Before any reboot, ${text}.`)],
    };
  }

  async #takeTurn({ node, facts }: Member, batch: string): Promise<void> {
    const upkeep = this.#upkeep;
    if (!isOpen(node)) await this.#awaitOtherReplicas(node);
    const before = await this.#countsToRegain(node);
    const mark = await this.#open(node, facts.bootId);
    if (facts.bootId === mark.bootId) {
      try {
        await this.#empty(node, mark, before);
        await requireMajority(upkeep, node);
        const isLocal = facts.bootId === this.#options.localBootId;
        if (isLocal) upkeep.print('This machine reboots now. Repeat the command when it is back');
        else upkeep.show(node, 'rebooting');
        await upkeep.machines.reboot(node, mark.bootId);
      } catch (error) {
        if (!(error instanceof Exit)) await this.#giveUp(node, mark, before);
        throw error;
      }
    }
    await awaitReturn(upkeep, node, { formerBootId: mark.bootId });
    await this.#restore(node, mark, before, { kind: 'done', batch, atMs: upkeep.nowMs() });
  }

  async #awaitOtherReplicas(node: NodeJson): Promise<void> {
    if (this.#options.stopsTasks) return;
    const { swarm } = this.#upkeep;
    await awaitStep(this.#upkeep, node, 'the replicas on other nodes', async () => {
      const lacks = indispensable(await swarm.tasksOn(node), await swarm.services()).join(', ');
      return lacks === '' ? undefined : `${lacks}; --stop-tasks does not wait`;
    });
  }

  /** After an interruption, the counts from before the drain are unknown. */
  async #countsToRegain(node: NodeJson): Promise<Counts> {
    const { swarm } = this.#upkeep;
    const counts = new Map(runningCounts(await swarm.services()));
    for (const { ServiceID = '' } of isOpen(node) ? await swarm.tasksOn(node) : []) {
      counts.set(ServiceID, fullCount);
    }
    return counts;
  }

  async #open(node: NodeJson, bootId: string): Promise<OpenMark> {
    const nodes = await this.#upkeep.swarm.nodes();
    const now = nodes.find(isSameAs(node)) ?? node;
    const found = markOf(now);
    if (found?.kind === 'open') return found;
    const problem = otherRebootProblem(nodes, now);
    if (problem !== undefined) throw new Error(problem);
    await requireMajority(this.#upkeep, node);
    const mark: OpenMark = { kind: 'open', availability: now.Spec.Availability, bootId };
    await this.#set(node, mark);
    return mark;
  }

  /** Tasks that wait for the node stop last, so that they are away for the shortest time. */
  async #empty(node: NodeJson, mark: OpenMark, before: Counts): Promise<void> {
    const upkeep = this.#upkeep;
    const { swarm } = upkeep;
    const startMs = upkeep.nowMs();
    const running = async (): Promise<number> => (await swarm.tasksOn(node)).filter(runs).length;
    const work = async (): Promise<string | undefined> => (await swarm.volumeWorkOn(node))[0];
    const isEmpty = node.Spec.Availability === 'drain' && (await running()) === 0;
    if (!isEmpty) await this.#drain(node, before);
    await this.#letBalancersSee(node, 'leaves', startMs);
    await awaitStep(upkeep, node, 'the floating address to move', async () =>
      (await swarm.mustHandOver(node)) ? 'it is still here: see "shoal status"' : undefined,
    );
    await awaitStep(upkeep, node, 'the work on its volumes', work);
    await this.#awaitOtherReplicas(node);
    await requireMajority(upkeep, node);
    if (isEmpty && mark.availability === 'drain') return;
    await handOverPrimaries(upkeep, node);
    // Without this label, the drain stops the tasks that are left.
    await swarm.update(node, (spec) => {
      const { [settings.volumesDrain.name]: _ended, ...Labels } = spec.Labels ?? {};
      return { ...spec, Labels, Availability: 'drain' };
    });
    await awaitStep(upkeep, node, 'its tasks to stop', async () => {
      const count = await running();
      return count === 0 ? work() : `${count} left`;
    });
  }

  async #drain(node: NodeJson, before: Counts): Promise<void> {
    const { movesVolumes, stopsTasks } = this.#options;
    this.#upkeep.show(node, 'draining');
    try {
      await this.#upkeep.swarm.drain(node, !movesVolumes);
    } catch (error) {
      // Only a drain that has judged its tasks throws this.
      if (!(error instanceof AggregateError)) throw error;
      if (stopsTasks || (await this.#hasOnlySpareReplicas(node, before))) {
        return this.#upkeep.show(node, error.errors.map(messageOf).join('; '));
      }
      const advice = 'with --stop-tasks, what cannot leave a node stops until the node is back';
      throw new AggregateError([...error.errors, new Error(advice)], error.message);
    }
  }

  /** Whether the drain has failed only for replicas that their services can do without. */
  async #hasOnlySpareReplicas(node: NodeJson, before: Counts): Promise<boolean> {
    const { swarm } = this.#upkeep;
    const services = await swarm.services();
    const left = leftBehind(await swarm.tasksOn(node), services, this.#options.movesVolumes);
    for (const service of left) {
      if (!canSpareReplica(service, await swarm.tasksOf(service))) return false;
    }
    return left.length > 0 && shortages(services, before).length === 0;
  }

  async #letBalancersSee(node: NodeJson, what: string, sinceMs?: number): Promise<void> {
    const nowMs = this.#upkeep.nowMs();
    const leftMs = (sinceMs ?? nowMs) + this.#balancerMs - nowMs;
    if (leftMs <= 0) return;
    const seconds = Math.ceil(leftMs / 1000);
    this.#upkeep.show(node, `waiting ${seconds}s, so that balancers see that it ${what}`);
    await delay(this.#upkeep, leftMs);
  }

  /** The node has not rebooted, so what ran before runs on. */
  async #giveUp(node: NodeJson, mark: OpenMark, before: Counts): Promise<void> {
    await this.#restore(node, mark, before, undefined).then(
      () =>
        this.#upkeep.print(
          `Node ${nameOf(node)} has not rebooted, and has its former availability`,
        ),
      (error: unknown) => this.#upkeep.print(`Node ${nameOf(node)}: ${messageOf(error)}`),
    );
  }

  /** A paused node is active for a moment: otherwise the tasks that wait for it would not start. */
  async #restore(
    node: NodeJson,
    mark: OpenMark,
    before: Counts,
    last: RebootMark | undefined,
  ): Promise<void> {
    if (mark.availability !== 'drain') await this.#set(node, mark, 'active');
    const end = (): Promise<void> => this.#set(node, last, mark.availability);
    await awaitServices(this.#upkeep, node, before).then(end, async (error: unknown) => {
      await end();
      throw error;
    });
  }

  #set(node: NodeJson, mark: RebootMark | undefined, availability?: string): Promise<void> {
    return this.#upkeep.swarm.update(node, (spec) => ({
      ...spec,
      Labels: withRebootMark(spec.Labels, mark),
      Availability: (availability ?? spec.Availability) as typeof spec.Availability,
    }));
  }
}

export function rebootNodes(
  upkeep: Upkeep,
  selected: readonly NodeJson[],
  options: RebootOptions,
): Promise<void> {
  return new Reboot(upkeep, options).run(selected);
}
