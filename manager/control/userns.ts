/** Holds services to what a user namespace allows, and makes it the swarm's default without breaking any. */

import { isShoalError, ShoalError } from '#lib/errors';
import { usernsLackOf } from '#manager/model/userns-nodes';
import { isFormerEntry } from '#manager/nodes/membership/former-entry';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { isActive } from '#model/base/task-state';
import { attachmentsOf, driverOf } from '#model/network/network';
import { hostnameOf, isDown } from '#model/node/basics';
import { provenSpecOf } from '#model/service/one-off';
import { chooseRuntime, needsWasm, runtimeOf } from '#model/service/runtimes';
import { settings } from '#model/settings/table';
import { chosenUserns, isPrivate, isPrivateByDefault } from '#model/userns/mode';
import { cannotBePrivate, serviceObstacle } from '#model/userns/obstacles';
import type { HostContainer } from '#proto/gen/shoal';
import {
  type Cluster,
  type GetUsernsResponse,
  type Node,
  NodeSpecAvailability,
  type Service,
  type ServiceSpec,
  type TaskSpec,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import type { ControlDeps, ControlHandlers } from './types.ts';

/** The client waits 20 s for the answer. */
const surveyDeadlineMs = 10_000;

function obstacleOf(view: ReadTx, spec: ServiceSpec | undefined): string | undefined {
  const container = spec?.task?.container;
  const isOnHostNetwork = attachmentsOf(spec?.task, spec).some(
    ({ target }) => driverOf(view.network.get(target)?.spec) === 'host',
  );
  return container && serviceObstacle(container, isOnHostNetwork);
}

/** Throws if the service would get its own user namespace, and could not work in it. */
export function refuseUnfitForUserns(view: ReadTx, spec: ServiceSpec, stored?: Service): void {
  if (!isPrivate(spec.task, stored?.id ?? '', view.cluster.all()[0])) return;
  const subject = `service ${spec.annotations?.name}`;
  const obstacle = obstacleOf(view, spec);
  if (obstacle !== undefined) throw cannotBePrivate(subject, obstacle);
}

/** The spec for a copy of `source`, which has another id, and so no exception from the default. */
export function keepingHostUserns(view: ReadTx, spec: ServiceSpec, source: Service): ServiceSpec {
  const { task } = spec;
  const isKept = view.cluster.all()[0]?.hostUsernsServiceIds.includes(source.id);
  if (!isKept || task?.container === undefined) return spec;
  const labels = { ...task.container.labels, [settings.userns.name]: chosenUserns(task) || 'host' };
  return { ...spec, task: { ...task, container: { ...task.container, labels } } };
}

/** What only the nodes know. */
interface Survey {
  readonly containers: readonly HostContainer[];
  readonly nodeProblems: readonly string[];
}

async function surveyNode({ agentOf }: ControlDeps, node: Node): Promise<Survey> {
  const problem = (text: string): string[] =>
    node.spec?.availability === NodeSpecAvailability.DRAIN
      ? []
      : [`node ${hostnameOf(node)}: ${text}`];
  if (isDown(node)) return { containers: [], nodeProblems: problem('it is down') };
  const lack = usernsLackOf(node);
  try {
    if (agentOf === undefined) throw new ShoalError('unavailable', 'this manager calls no nodes');
    const { containers } = await agentOf(node.id).listHostContainers(
      {},
      { deadlineMs: surveyDeadlineMs },
    );
    return { containers, nodeProblems: lack === undefined ? [] : problem(lack) };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    // A node remembers the images that it has searched, so the next attempt gets further.
    const isSlow = error.code === 'deadline_exceeded';
    const reason = isSlow ? 'it has not finished searching its files: try again' : error.message;
    return { containers: [], nodeProblems: problem(lack ?? reason) };
  }
}

async function survey(deps: ControlDeps): Promise<Survey> {
  const { view } = deps.store;
  const nodes = view.node.all().filter((node) => !isFormerEntry(view, node));
  const all = await Promise.all(nodes.map((node) => surveyNode(deps, node)));
  return {
    containers: all.flatMap(({ containers }) => containers),
    nodeProblems: all.flatMap(({ nodeProblems }) => nodeProblems).sort(),
  };
}

/** Finds a node that has the runtime which the task needs, but not with a user namespace. */
function runtimeObstacle(view: ReadTx, spec: TaskSpec | undefined): string | undefined {
  const name = runtimeOf(spec);
  if (name === '' && !needsWasm(spec)) return undefined;
  for (const node of view.node.all()) {
    const { runtimes = [], platform } = node.description ?? {};
    const hasRuntime = typeof chooseRuntime(runtimes, name, needsWasm(spec, platform)) !== 'string';
    // A node that makes none at all is a problem of its own.
    const lack = hasRuntime && usernsLackOf(node) === undefined && usernsLackOf(node, spec);
    if (lack) return `its runtime makes none on node ${hostnameOf(node)}: ${lack}`;
  }
  return undefined;
}

function describeServices(view: ReadTx, { containers }: Survey): GetUsernsResponse['services'] {
  const byService = Map.groupBy(containers, ({ serviceId }) => serviceId);
  const specObstacle = (service: Service): string | undefined => {
    const { id, spec, previousSpec, updateStatus } = service;
    // An update that is under way may return to an older spec, also after its last task has ended.
    const isUpdating = updateStatus?.state === UpdateStatusUpdateState.UPDATING;
    const older = view.task
      .where('service', id)
      .filter(({ desiredState }) => isActive(desiredState));
    const specs = [
      ...[spec, provenSpecOf(service), isUpdating ? previousSpec : undefined],
      ...older.map((task) => spec && { ...spec, task: task.spec }),
    ];
    return specs
      .values()
      .map((one) => obstacleOf(view, one) ?? runtimeObstacle(view, one?.task) ?? '')
      .find(Boolean);
  };
  return view.service.all().map((service) => {
    const { id, spec } = service;
    const found = byService.get(id) ?? [];
    const label = chosenUserns(spec?.task);
    return {
      ...{ id, name: spec?.annotations?.name ?? '', label },
      isPrivate: isPrivate(spec?.task, id, view.cluster.all()[0]),
      runsAsRoot: found.some(({ runsAsRoot }) => runsAsRoot),
      obstacle:
        specObstacle(service) ?? found.find(({ obstacle }) => obstacle !== '')?.obstacle ?? '',
    };
  });
}

/**
 * Checks a change of the swarm's default. Returns a function that gives `Cluster.hostUsernsServiceIds`
 * in the transaction. Throws `failed_precondition` if a node would get no tasks any more.
 */
export async function prepareDefaultUserns(
  deps: ControlDeps,
  before: Cluster,
  after: Cluster,
): Promise<(view: ReadTx) => readonly string[]> {
  if (!isPrivateByDefault(after)) return () => [];
  if (isPrivateByDefault(before)) return () => before.hostUsernsServiceIds;
  const what = 'user namespaces cannot become the default';
  const found = await survey(deps);
  if (found.nodeProblems.length > 0) {
    const advice =
      'Repair or drain these nodes, or give single services the label shoal.userns=private';
    throw new ShoalError(
      'failed_precondition',
      `${what}, and nothing was changed: ${listed(found.nodeProblems, '; ')}. ${advice}`,
    );
  }
  return (view) =>
    describeServices(view, found).flatMap(({ id, label, obstacle }) =>
      label === '' && obstacle !== '' ? id : [],
    );
}

export function usernsHandlers(deps: ControlDeps): Pick<ControlHandlers, 'getUserns'> {
  return {
    getUserns: async () => {
      const found = await survey(deps);
      return {
        services: describeServices(deps.store.view, found),
        nodeProblems: found.nodeProblems,
      };
    },
  };
}
