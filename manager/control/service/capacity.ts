/**
 * Refuses services whose tasks would not fit into the manager's memory. A request of a few bytes can
 * ask for 100,000 tasks, and each is stored and sent with its own copy of the spec and the networks.
 * A leader that runs out of memory takes the next one with it, because the service is stored by then.
 */
import { ShoalError } from '#lib/errors';
import { copyBytes, heapLimitBytes } from '#lib/memory/heap';
import type { ReadTx } from '#manager/state/store/types';
import { serviceDataBytesMax, taskCopyBytesMax } from '#model/base/limits';
import { activeScalePolicy, desiredReplicas } from '#model/scaling/replicas';
import { replicasOf } from '#model/service/defaults';
import type { Service, ServiceSpec } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

/**
 * A task without its spec takes 3 KiB with its indexes and the loops' records of it. A slot also
 * keeps ended tasks, and has two during an update.
 */
const taskBytes = 8 * 1024;

/** Smaller growth is not compared with the whole cluster, which takes a pass over all services. */
const uncheckedBytes = 64 * 1024;

/** The rest of the heap is for other objects, requests and garbage. */
export function taskMemoryBytes(): number {
  return Math.floor(heapLimitBytes() / 4);
}

/** What one task copies from its service and its networks. */
function copiedBytes(view: ReadTx, { task, annotations, endpoint }: ServiceSpec): number {
  const networks = (task?.networks ?? []).map(({ target }) => view.network.get(target));
  // The ports are there as requested and as allocated.
  const parts = [task, annotations, endpoint, endpoint, ...networks];
  return parts.reduce((sum, part) => sum + copyBytes(part), 0);
}

/** `replicas` counts for a replicated service. A job keeps the tasks that have completed. */
function taskCount(view: ReadTx, spec: ServiceSpec, replicas: number): number {
  if (spec.global !== undefined || spec.globalJob !== undefined) return view.node.size;
  const job = spec.replicatedJob;
  return job === undefined ? replicas : Math.max(job.totalCompletions, 1);
}

function bytesOf(view: ReadTx, spec: ServiceSpec | undefined, replicas: number): number {
  if (spec === undefined) return 0;
  const count = taskCount(view, spec, replicas);
  return count === 0 ? 0 : count * (taskBytes + copiedBytes(view, spec));
}

/** The autoscaler may go up to its maximum without another request. */
function mostReplicas(spec: ServiceSpec | undefined): number {
  return activeScalePolicy(spec)?.max ?? replicasOf(spec);
}

function mebibytes(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MiB`;
}

/** The size of the secrets and configs that a node needs for a task. */
function dataBytes(view: ReadTx, spec: ServiceSpec | undefined): number {
  const { secrets = [], configs = [] } = spec?.task?.container ?? {};
  const objects = [
    ...secrets.map(({ secretId }) => view.secret.get(secretId)),
    ...configs.map(({ configId }) => view.config.get(configId)),
  ];
  return objects.reduce((sum, object) => sum + (object?.spec?.data.length ?? 0), 0);
}

function refuseMuchData(view: ReadTx, spec: ServiceSpec, before: ServiceSpec | undefined): void {
  const bytes = dataBytes(view, spec);
  if (bytes <= Math.max(serviceDataBytesMax, dataBytes(view, before))) return;
  throw new ShoalError(
    'failed_precondition',
    `service ${spec.annotations?.name}: its secrets and configs have ${bytes} bytes, ` +
      `${serviceDataBytesMax} are allowed: put large files into an image or a volume`,
    { details: { field: 'TaskTemplate.ContainerSpec.Secrets or Configs' } },
  );
}

/**
 * Throws `failed_precondition`. `spec` names its networks by id. A change that needs no more than
 * the service had `before` always passes, so that a full cluster can be updated and scaled down.
 */
export function refuseOverCapacity(
  view: ReadTx,
  { taskMemoryBytes: capacity = Infinity }: Pick<ControlDeps, 'taskMemoryBytes'>,
  spec: ServiceSpec,
  before?: Service,
): void {
  refuseMuchData(view, spec, before?.spec);
  const needed = bytesOf(view, spec, mostReplicas(spec));
  if (needed - bytesOf(view, before?.spec, mostReplicas(before?.spec)) <= uncheckedBytes) return;
  const name = `service ${spec.annotations?.name}`;
  const copied = copiedBytes(view, spec);
  if (copied > taskCopyBytesMax) {
    const problem = `each task would hold ${copied} bytes of its spec and networks`;
    const advice = 'move large values into configs, or use networks with fewer labels and options';
    const message = `${name}: ${problem}, ${taskCopyBytesMax} are allowed: ${advice}`;
    throw new ShoalError('failed_precondition', message);
  }
  let used = 0;
  for (const other of view.service.all()) {
    if (other.id !== before?.id) used += bytesOf(view, other.spec, desiredReplicas(other));
  }
  if (used + needed <= capacity) return;
  const count = taskCount(view, spec, mostReplicas(spec));
  const fitting = Math.max(0, Math.floor((capacity - used) / (taskBytes + copied)));
  throw new ShoalError(
    'failed_precondition',
    `${name}: ${count} tasks need about ${mebibytes(needed)} of the managers' memory, and ` +
      `there is room for ${fitting} of them: ask for fewer tasks or a smaller spec, or give ` +
      'the managers more memory',
  );
}
