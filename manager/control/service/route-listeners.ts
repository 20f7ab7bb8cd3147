/**
 * Refuses an update that would route requests to a port on which the running tasks do not listen. A
 * new task waits for its ports before it gets requests, but one that continues gets them at once.
 */

import { ShoalError } from '#lib/errors';
import { isServing } from '#manager/model/release-transitions';
import { taskName } from '#model/base/task-name';
import { routeTitle } from '#model/edge/route-titles';
import { routesOf } from '#model/edge/routes';
import { NodeStatusState, type Service, type ServiceSpec, type Task } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';
import { hasSameContainer } from './release.ts';

/** All tasks run the same program, so a few can answer for a large service. */
const askedTasksMax = 5;
/** A node waits up to 5 s for a task that has just started. */
const answerMsMax = 8_000;

/**
 * Rejects with `failed_precondition` if a task says that a port is closed. A
 * node that does not answer proves nothing.
 */
export async function refuseClosedPorts(
  { store: { view }, agentOf }: ControlDeps,
  stored: Service | undefined,
  spec: ServiceSpec | undefined,
): Promise<void> {
  const next = spec?.task;
  if (stored === undefined || next === undefined || agentOf === undefined) return;
  const routes = routesOf(spec);
  const ports = [...new Set(routes.map(({ port }) => port))];
  if (ports.length === 0) return;
  const newPortsOf = ({ routePorts }: Task): number[] => {
    const served = new Set(Object.values(routePorts));
    return ports.filter((port) => !served.has(port));
  };
  const asked = view.task
    .where('service', stored.id)
    .filter((task) => isServing(task) && newPortsOf(task).length > 0)
    .filter(({ nodeId }) => view.node.get(nodeId)?.status?.state !== NodeStatusState.DOWN)
    .filter((task) => task.spec !== undefined && hasSameContainer(view, task.spec, next))
    .slice(0, askedTasksMax);
  const ask = async (task: Task): Promise<void> => {
    const answer = await agentOf(task.nodeId)
      .checkTaskPorts({ taskId: task.id, ports: newPortsOf(task) }, { deadlineMs: answerMsMax })
      .catch(() => undefined);
    const route = routes.find(({ port }) => port === answer?.closedPort);
    if (route === undefined) return;
    throw new ShoalError(
      'failed_precondition',
      `service ${spec?.annotations?.name} cannot have route ${routeTitle(route.key)}: task ${taskName(task)} ` +
        `does not listen on port ${route.port}: ` +
        (answer?.advice || 'try again when it does, or add --force to replace the tasks'),
    );
  };
  await Promise.all(asked.map(ask));
}
