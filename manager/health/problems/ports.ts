/** Finds services whose tasks run, but listen on the target of none of their published ports. */
import type { Scope } from '#manager/health/explain/finding';
import { type AgentOf, answerMsMax, diagnosisOf, tasksToAsk } from '#manager/health/explain/ports';
import { isServing } from '#manager/model/release-transitions';
import { hasRoutes } from '#model/edge/routes';
import { hasPrimaryCheck } from '#model/probes/primary';
import { chooseRuntime, isNativeRuntime, runtimeOf } from '#model/service/runtimes';
import { NodeStatusState, PortConfigProtocol, ProblemSeverity, type Task } from '#proto/gen/swarm';
import { otherPortMs, slowStartMs } from './services.ts';
import { ofService, type Symptom, symptom, undecided } from './symptom.ts';

export type FindAgent = (nodeId: string) => ReturnType<AgentOf> | undefined;

interface Inquiry {
  /** The tasks and the ports that it is about. */
  readonly key: string;
  isDue: boolean;
  symptoms: readonly Symptom[];
}

/** A service may also serve by routes or UDP, and a standby need not listen. */
function mustListen({ service: { spec, endpoint } }: Scope): boolean {
  if (!endpoint?.ports.length || hasRoutes(spec) || hasPrimaryCheck(spec?.task)) return false;
  return endpoint.ports.every(({ protocol }) => protocol === PortConfigProtocol.TCP);
}

/** A sandbox may keep its sockets from the node's kernel. */
function showsSockets({ view }: Scope, { nodeId, spec }: Task): boolean {
  const offered = view.node.get(nodeId)?.description?.runtimes ?? [];
  const runtime = chooseRuntime(offered, runtimeOf(spec), false);
  return typeof runtime === 'string' || isNativeRuntime(runtime.name);
}

/** Rejects if a node does not answer. One task that listens clears the service. */
async function ask(id: string, scope: Scope, agentOf: FindAgent): Promise<Symptom[]> {
  const published = scope.service.endpoint?.ports ?? [];
  const ports = published.map(({ targetPort }) => targetPort);
  const found: Symptom[] = [];
  for (const task of tasksToAsk(scope)) {
    const request = { taskId: task.id, ports };
    const answer = await agentOf(task.nodeId)?.checkTaskPorts(request, { deadlineMs: answerMsMax });
    if (answer === undefined) return [undecided(id)];
    if (!answer.areAllClosed || !published[0] || !showsSockets(scope, task)) return [];
    const { reason: cause, hints } = diagnosisOf(task, published[0], answer);
    const patienceMs = answer.instead === '' ? slowStartMs : otherPortMs;
    const verdict = { severity: ProblemSeverity.WARNING, cause, hints, patienceMs };
    found.push(symptom(id, ofService(scope.service), { kind: 'ports-closed', ...verdict }));
  }
  return found;
}

export class PortJudge {
  readonly #inquiries = new Map<string, Inquiry>();
  /** A new leader asks about one service at a time. */
  #queue: Promise<void> = Promise.resolve();

  forget(serviceId: string): void {
    this.#inquiries.delete(serviceId);
  }

  /** Returns the last answer. Unless that was good, it asks again for a later round. */
  judge(scope: Scope, agentOf: FindAgent): readonly Symptom[] {
    if (!mustListen(scope)) return [];
    const { view, service } = scope;
    const id = `ports/${service.id}`;
    const taskIds = tasksToAsk(scope).map((task) => task.id);
    if (taskIds.length === 0) {
      const isUnheard = (task: Task): boolean =>
        isServing(task) && view.node.get(task.nodeId)?.status?.state !== NodeStatusState.READY;
      return view.task.where('service', service.id).some(isUnheard) ? [undecided(id)] : [];
    }
    const key = [taskIds, service.endpoint?.ports.map(({ targetPort }) => targetPort)].join();
    const last = this.#inquiries.get(service.id);
    const inquiry = last?.key === key ? last : { key, isDue: true, symptoms: [undecided(id)] };
    this.#inquiries.set(service.id, inquiry);
    if (!inquiry.isDue) return inquiry.symptoms;
    inquiry.isDue = false;
    this.#queue = this.#queue.then(async () => {
      if (this.#inquiries.get(service.id) !== inquiry) return;
      inquiry.symptoms = await ask(id, scope, agentOf).catch(() => [undecided(id)]);
      inquiry.isDue = inquiry.symptoms.length > 0;
    });
    return inquiry.symptoms;
  }
}
