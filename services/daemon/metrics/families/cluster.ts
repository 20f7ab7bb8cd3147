/** Metrics of the whole cluster. Only the leader serves them, because a follower may be behind. */

import { must } from '#lib/assert';
import { addCount, sum } from '#lib/collections';
import { slices } from '#lib/slices';
import { nsPerSecond } from '#lib/time-units';
import { listStatusesInTurns } from '#manager/control/service/status';
import type { ReadTx } from '#manager/state/store/types';
import { isWanted, observedState, taskStates, taskStateText } from '#model/base/task-state';
import { followStatusOf } from '#model/images/follow';
import { openRelease } from '#model/release/release';
import { serviceModeOf } from '#model/service/defaults';
import {
  type ListServiceStatusesResponseServiceStatus,
  type Node,
  NodeRole,
  NodeSpecAvailability,
  NodeStatusState,
  ReleaseStatusState,
  ReleaseVerdictResult,
  type Service,
  TaskState,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { enumLabel, type Family, family, type Labels, type Sample, type Value } from '../family.ts';
import { serviceLabels } from './labels.ts';

/** Each part takes about a millisecond. */
const tasksPerTurn = 1_000;

interface ServiceState {
  readonly service: Service;
  readonly status: ListServiceStatusesResponseServiceStatus;
  readonly failures: number;
}

interface TaskCounts {
  readonly byState: Map<TaskState, number>;
  /** By service id. */
  readonly pending: Map<string, number>;
  readonly reserved: { nanoCpus: number; memoryBytes: number };
}

export interface ClusterState extends TaskCounts {
  readonly nodes: readonly Node[];
  readonly services: readonly ServiceState[];
}

function takesTasks({ status, spec }: Node): boolean {
  return (
    status?.state === NodeStatusState.READY && spec?.availability === NodeSpecAvailability.ACTIVE
  );
}

async function countTasks(view: ReadTx): Promise<TaskCounts> {
  const byState = new Map(taskStates.map((state) => [state, 0]));
  const pending = new Map<string, number>();
  const reserved = { nanoCpus: 0, memoryBytes: 0 };
  const usable = new Set(
    view.node
      .all()
      .filter(takesTasks)
      .map(({ id }) => id),
  );
  for await (const tasks of slices(view.task.all(), tasksPerTurn)) {
    for (const task of tasks) {
      const state = observedState(task);
      addCount(byState, state, 1);
      if (!isWanted(task)) continue;
      if (state === TaskState.PENDING) {
        addCount(pending, task.serviceId, 1);
      } else if (usable.has(task.nodeId)) {
        reserved.nanoCpus += task.spec?.resources?.reservations?.nanoCpus ?? 0;
        reserved.memoryBytes += task.spec?.resources?.reservations?.memoryBytes ?? 0;
      }
    }
  }
  return { byState, pending, reserved };
}

/** `view` must be a committed one, which does not change while the event loop runs. */
export async function readCluster(
  view: ReadTx,
  failures: ReadonlyMap<string, number>,
): Promise<ClusterState> {
  const all = view.service.all();
  const { statuses } = await listStatusesInTurns(view, { services: all.map(({ id }) => id) });
  const services = all.map((service, at) => ({
    service,
    status: must(statuses[at], 'each service has a status'),
    failures: failures.get(service.id) ?? 0,
  }));
  return { ...(await countTasks(view)), nodes: view.node.all(), services };
}

function perService(
  name: string,
  help: string,
  read: (service: ServiceState, cluster: ClusterState) => Value,
  moreLabels: (service: Service) => Labels = () => ({}),
): Family<ClusterState> {
  return family(name, help, (cluster) =>
    cluster.services.map((each) => [
      { ...serviceLabels(each.service.spec?.annotations), ...moreLabels(each.service) },
      read(each, cluster),
    ]),
  );
}

/** Includes the combinations that no node has, so that a query gets 0 instead of no data. */
function nodeCounts({ nodes }: ClusterState): Sample[] {
  return Object.values(NodeRole).flatMap((role) =>
    Object.values(NodeStatusState).flatMap((state) => {
      const alike = nodes.filter(
        (node) => node.role === role && (node.status?.state ?? 0) === state,
      );
      return Object.values(NodeSpecAvailability).map(
        (availability): Sample => [
          {
            role: enumLabel(NodeRole, role),
            state: enumLabel(NodeStatusState, state),
            availability: enumLabel(NodeSpecAvailability, availability),
          },
          alike.filter(({ spec }) => (spec?.availability ?? 0) === availability).length,
        ],
      );
    }),
  );
}

function holdingRelease({ release }: Service): Service['release'] {
  return release?.state === ReleaseStatusState.HOLDING ? release : undefined;
}

function capacityOf({ nodes }: ClusterState, resource: 'nanoCpus' | 'memoryBytes'): number {
  return sum(nodes.filter(takesTasks).map((node) => node.description?.resources?.[resource] ?? 0));
}

export const clusterFamilies: readonly Family<ClusterState>[] = [
  family('shoal_nodes', 'Nodes of the cluster.', nodeCounts),
  family(
    'shoal_node_ready',
    'Whether the agent of a node has a session with the leader.',
    ({ nodes }) =>
      nodes.map(({ id, description, status }) => [
        { node_id: id, hostname: description?.hostname ?? '' },
        status?.state === NodeStatusState.READY,
      ]),
  ),
  family(
    'shoal_tasks',
    'Tasks by their last reported state, including ended ones.',
    ({ byState }) => [...byState].map(([state, count]) => [{ state: taskStateText(state) }, count]),
  ),
  family(
    'shoal_cluster_cpu_cores',
    'CPUs of the ready, active nodes.',
    (cluster) => capacityOf(cluster, 'nanoCpus') / nsPerSecond,
  ),
  family(
    'shoal_cluster_cpu_reserved_cores',
    'CPUs that tasks reserve on the ready, active nodes.',
    ({ reserved }) => reserved.nanoCpus / nsPerSecond,
  ),
  family('shoal_cluster_memory_bytes', 'Memory of the ready, active nodes.', (cluster) =>
    capacityOf(cluster, 'memoryBytes'),
  ),
  family(
    'shoal_cluster_memory_reserved_bytes',
    'Memory that tasks reserve on the ready, active nodes.',
    ({ reserved }) => reserved.memoryBytes,
  ),
  perService(
    'shoal_service_info',
    'Id, mode and image of a service.',
    () => 1,
    ({ id, spec }) => ({
      service_id: id,
      mode: serviceModeOf(spec),
      image: spec?.task?.container?.image ?? '',
    }),
  ),
  perService(
    'shoal_service_replicas_desired',
    'Tasks that should run.',
    ({ status }) => status.desiredTasks,
  ),
  perService(
    'shoal_service_replicas_running',
    'Running tasks on nodes that are not down.',
    ({ status }) => status.runningTasks,
  ),
  perService(
    'shoal_service_replicas_finished',
    'Desired tasks that have exited with 0 and are not restarted.',
    ({ status }) => status.finishedTasks,
  ),
  perService(
    'shoal_service_tasks_pending',
    'Tasks that wait for a suitable node.',
    ({ service }, { pending }) => pending.get(service.id) ?? 0,
  ),
  perService(
    'shoal_service_tasks_completed',
    'Completed tasks of the current run of a job.',
    ({ service, status }) => service.jobStatus && status.completedTasks,
  ),
  perService(
    'shoal_service_task_failures_total',
    'Tasks that failed or were rejected.',
    ({ failures }) => failures,
  ),
  perService(
    'shoal_service_update_state',
    'The state of the last update.',
    ({ service }) => service.updateStatus && 1,
    ({ updateStatus }) => ({
      state: enumLabel(UpdateStatusUpdateState, updateStatus?.state),
    }),
  ),
  perService(
    'shoal_service_release_state',
    'The state of the last release.',
    ({ service }) => service.release && 1,
    ({ release }) => ({ state: enumLabel(ReleaseStatusState, release?.state) }),
  ),
  perService(
    'shoal_service_release_step',
    'The step at which a release holds, from 1.',
    ({ service }) => {
      const release = holdingRelease(service);
      return release && release.step + 1;
    },
  ),
  perService(
    'shoal_service_release_percent',
    "The canary's share of the traffic in an open release.",
    ({ service }) => openRelease(service)?.percent,
  ),
  perService(
    'shoal_service_release_verdict',
    'The verdict on the step at which a release holds.',
    ({ service }) => {
      const release = holdingRelease(service);
      return release !== undefined && release.verdict?.step === release.step ? 1 : undefined;
    },
    ({ release }) => ({ result: enumLabel(ReleaseVerdictResult, release?.verdict?.result) }),
  ),
  perService(
    'shoal_service_follow_failing',
    'Whether a service that should follow the tag of its image does not.',
    ({ service }) => {
      const status = followStatusOf(service);
      return status && status.problem !== '';
    },
  ),
];
