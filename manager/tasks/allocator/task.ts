/** Allocates a task's resources and makes it PENDING, so that the scheduler picks it up. */
import type { ReadTx } from '#manager/state/store/types';
import { isActive, observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { attachmentsOf, isNodeLocal } from '#model/network/network';
import { statusFor } from '#model/reasons/task';
import {
  NetworkAttachment,
  type NetworkAttachmentConfig,
  type Service,
  type Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import type { AddressAllocator, NoAddress } from './address/address-allocator.ts';
import { isAllocated, unattachableReason } from './endpoint.ts';
import { lacksAddressOfOldTask } from './full-network.ts';

const stopFirstAdvice =
  '. With --update-order stop-first, the new task gets the address of the old one';

export interface TaskContext {
  readonly view: ReadTx;
  readonly allocator: AddressAllocator;
  readonly nowMs: number;
  /** Why the service could not be allocated; undefined if unknown. */
  readonly reasonOf: (serviceId: string) => string | undefined;
}

/**
 * Returns the task with its addresses and the service's endpoint, ready to be scheduled, or with
 * the reason why it has to wait. Returns undefined if there is nothing to write.
 */
export function allocatedTask(task: Task, context: TaskContext): Task | undefined {
  if (observedState(task) !== TaskState.NEW || !isActive(task.desiredState)) return undefined;
  const service = context.view.service.get(task.serviceId);
  if (task.serviceId !== '') {
    if (service === undefined) return undefined;
    if (!isAllocated(context.view, service)) {
      return withReason(task, { reason: context.reasonOf(service.id) }, context.nowMs);
    }
  }
  const attached = attach(task, service, context);
  if ('reason' in attached) {
    const isOrderAtFault = lacksAddressOfOldTask(context.view, task, attached.fullNetworkId ?? '');
    const reason = attached.reason + (isOrderAtFault ? stopFirstAdvice : '');
    return withReason(task, { ...attached, reason }, context.nowMs);
  }
  return {
    ...task,
    networks: attached,
    endpoint: service?.endpoint ?? task.endpoint,
    status: {
      ...(task.status ?? TaskStatus.create()),
      state: TaskState.PENDING,
      message: 'pending task scheduling',
      ...statusFor(undefined),
      fullNetworkId: '',
      timestamp: timestampOfMs(context.nowMs),
    },
  };
}

/** Attaches the task to all of its networks, or returns why that is not possible. */
function attach(
  task: Task,
  service: Service | undefined,
  { view, allocator }: TaskContext,
): NetworkAttachment[] | NoAddress {
  const attachments: NetworkAttachment[] = [];
  for (const config of attachmentsOf(task.spec, service?.spec)) {
    const next = attachTo(task.id, config, { view, allocator });
    if ('reason' in next) {
      for (const { network, addresses } of attachments) {
        allocator.release(task.id, network?.id ?? '', addresses);
      }
      return next;
    }
    attachments.push(next);
  }
  return attachments;
}

function attachTo(
  taskId: string,
  config: NetworkAttachmentConfig,
  { view, allocator }: Pick<TaskContext, 'view' | 'allocator'>,
): NetworkAttachment | NoAddress {
  const network = view.network.get(config.target);
  if (network === undefined || network.pendingDelete)
    return { kind: 'none', reason: unattachableReason(network, config.target) };
  if (isNodeLocal(network)) return attachment(config, { network });
  const given = allocator.allocate(network, taskId, config.addresses);
  if (given.kind === 'none') return given;
  return attachment(config, { network, addresses: given.addresses });
}

function attachment(
  { aliases, driverAttachmentOpts }: NetworkAttachmentConfig,
  init: Partial<NetworkAttachment>,
): NetworkAttachment {
  return NetworkAttachment.create({ aliases, driverAttachmentOpts, ...init });
}

/** Returns the task with the reason why it waits, or undefined if it already has that reason. */
function withReason(
  task: Task,
  { reason, fullNetworkId = '' }: { reason: string | undefined; fullNetworkId?: string },
  nowMs: number,
): Task | undefined {
  const status = task.status ?? TaskStatus.create();
  if (reason === undefined) return undefined;
  const why = statusFor({ code: 'no-address', detail: reason });
  if (status.err === why.err && status.fullNetworkId === fullNetworkId) return undefined;
  const timestamp = timestampOfMs(nowMs);
  const message = 'waiting for addresses and ports';
  return { ...task, status: { ...status, ...why, message, fullNetworkId, timestamp } };
}
