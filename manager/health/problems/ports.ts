/**
 * Finds services whose tasks run, but listen on the target of none of their published ports, or only
 * on IPv4.
 */
import type { Scope } from '#manager/health/explain/finding';
import { type AgentOf, answerMsMax, diagnosisOf, tasksToAsk } from '#manager/health/explain/ports';
import { isServing } from '#manager/model/release-transitions';
import { hasRoutes } from '#model/edge/routes';
import { hasPrimaryCheck } from '#model/probes/primary';
import { chooseRuntime, isNativeRuntime, runtimeOf } from '#model/service/runtimes';
import {
  NodeStatusState,
  type PortConfig,
  PortConfigProtocol,
  type Problem,
  ProblemSeverity,
  type Task,
} from '#proto/gen/swarm';
import { ipv4OnlyAdvice } from './ipv4-only.ts';
import { otherPortMs, slowStartMs } from './services.ts';
import { ofService, type Symptom, symptom, undecided } from './symptom.ts';

export type FindAgent = (nodeId: string) => ReturnType<AgentOf> | undefined;

interface Inquiry {
  /** The tasks and the ports that it is about. */
  readonly key: string;
  isDue: boolean;
  symptoms: readonly Symptom[];
  advice?: Problem | undefined;
}

type Answers = Pick<Inquiry, 'symptoms' | 'advice'>;

function tcpPortsOf({ service }: Scope): PortConfig[] {
  const ports = service.endpoint?.ports ?? [];
  return ports.filter(({ protocol }) => protocol === PortConfigProtocol.TCP);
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
async function ask(id: string, scope: Scope, agentOf: FindAgent): Promise<Answers> {
  const published = tcpPortsOf(scope);
  const ports = published.map(({ targetPort }) => targetPort);
  const found: Symptom[] = [];
  for (const task of tasksToAsk(scope)) {
    const request = { taskId: task.id, ports };
    const answer = await agentOf(task.nodeId)?.checkTaskPorts(request, { deadlineMs: answerMsMax });
    if (answer === undefined) return { symptoms: [undecided(id)] };
    if (!answer.areAllClosed || !published[0] || !showsSockets(scope, task))
      return { symptoms: [], advice: ipv4OnlyAdvice(scope, task, published, answer) };
    const { reason: cause, hints } = diagnosisOf(task, published[0], answer);
    const patienceMs = answer.instead === '' ? slowStartMs : otherPortMs;
    const verdict = { severity: ProblemSeverity.WARNING, cause, hints, patienceMs };
    found.push(symptom(id, ofService(scope.service), { kind: 'ports-closed', ...verdict }));
  }
  return { symptoms: found };
}

export class PortJudge {
  readonly #inquiries = new Map<string, Inquiry>();
  /** A new leader asks about one service at a time. */
  #queue: Promise<void> = Promise.resolve();

  forget(serviceId: string): void {
    this.#inquiries.delete(serviceId);
  }

  get advice(): Problem[] {
    return [...this.#inquiries.values()].flatMap(({ advice }) => advice ?? []);
  }

  /** Returns the last answer. Unless that was good, it asks again for a later round. */
  judge(scope: Scope, agentOf: FindAgent): readonly Symptom[] {
    if (tcpPortsOf(scope).length === 0) {
      this.forget(scope.service.id);
      return [];
    }
    const symptoms = this.#inquire(scope, agentOf);
    return mustListen(scope) ? symptoms : [];
  }

  #inquire(scope: Scope, agentOf: FindAgent): readonly Symptom[] {
    const { view, service } = scope;
    const id = `ports/${service.id}`;
    const taskIds = tasksToAsk(scope).map((task) => task.id);
    if (taskIds.length === 0) {
      this.forget(service.id);
      const isUnheard = (task: Task): boolean =>
        isServing(task) && view.node.get(task.nodeId)?.status?.state !== NodeStatusState.READY;
      return view.task.where('service', service.id).some(isUnheard) ? [undecided(id)] : [];
    }
    const key = JSON.stringify([taskIds, tcpPortsOf(scope)]);
    const last = this.#inquiries.get(service.id);
    const inquiry: Inquiry =
      last?.key === key ? last : { key, isDue: true, symptoms: [undecided(id)] };
    this.#inquiries.set(service.id, inquiry);
    if (!inquiry.isDue) return inquiry.symptoms;
    inquiry.isDue = false;
    this.#queue = this.#queue.then(async () => {
      if (this.#inquiries.get(service.id) !== inquiry) return;
      const answers = await ask(id, scope, agentOf).catch(() => ({ symptoms: [undecided(id)] }));
      Object.assign(inquiry, answers);
      inquiry.isDue = inquiry.symptoms.length > 0;
    });
    return inquiry.symptoms;
  }
}
