/** What each running task of this node uses, as the kernel counts it. */

import { sum } from '#lib/collections';
import { nsPerSecond } from '#lib/time-units';
import { usedBytes } from '#machine/containers/stats/usage-rate';
import type { ContainerUsage, InterfaceCounters } from '#machine/containers/usage';
import type { Task } from '#proto/gen/swarm';
import { type Family, family, type Value } from '../family.ts';
import type { Measured } from '../task-meter.ts';
import { serviceLabels } from './labels.ts';

type TaskFamily = Family<readonly Measured<ContainerUsage>[]>;

function perTask(
  name: string,
  help: string,
  read: (usage: ContainerUsage, task: Task) => Value,
): TaskFamily {
  return family(name, help, (tasks) =>
    tasks.map(({ task, usage }) => [
      {
        ...serviceLabels(task.serviceAnnotations),
        slot: task.slot === 0 ? '' : String(task.slot),
        task_id: task.id,
      },
      read(usage, task),
    ]),
  );
}

/** A task on the network of its node has no counters of its own, and thus no series. */
function traffic(
  name: string,
  help: string,
  read: (counters: InterfaceCounters) => number,
): TaskFamily {
  return perTask(name, help, ({ networks }) => {
    const counts = Object.values(networks).map(read);
    return counts.length === 0 ? undefined : sum(counts);
  });
}

function diskBytes({ io }: ContainerUsage, wanted: string): number {
  return sum(io.bytes.filter(({ operation }) => operation === wanted).map(({ value }) => value));
}

export const taskFamilies: readonly TaskFamily[] = [
  perTask('shoal_task_cpu_seconds_total', 'CPU time.', ({ cpu }) => cpu.totalNs / nsPerSecond),
  perTask(
    'shoal_task_cpu_throttled_seconds_total',
    'Time spent waiting because of the CPU limit.',
    ({ cpu }) => cpu.throttledNs / nsPerSecond,
  ),
  perTask(
    'shoal_task_cpu_limit_cores',
    'The CPU limit, if there is one.',
    (_, { spec }) => (spec?.resources?.limits?.nanoCpus ?? 0) / nsPerSecond || undefined,
  ),
  perTask(
    'shoal_task_memory_bytes',
    'Memory without inactive file cache, as in docker stats.',
    ({ memory }) => memory && usedBytes(memory),
  ),
  perTask(
    'shoal_task_memory_limit_bytes',
    'The memory limit, if there is one.',
    (_, { spec }) => spec?.resources?.limits?.memoryBytes || undefined,
  ),
  perTask('shoal_task_processes', 'Processes and threads.', ({ processes }) => processes.count),
  traffic(
    'shoal_task_network_receive_bytes_total',
    'Bytes received.',
    ({ received }) => received.bytes,
  ),
  traffic('shoal_task_network_transmit_bytes_total', 'Bytes sent.', ({ sent }) => sent.bytes),
  traffic(
    'shoal_task_network_dropped_packets_total',
    'Packets dropped in both directions.',
    ({ received, sent }) => received.dropped + sent.dropped,
  ),
  perTask('shoal_task_disk_read_bytes_total', 'Bytes read from block devices.', (usage) =>
    diskBytes(usage, 'read'),
  ),
  perTask('shoal_task_disk_written_bytes_total', 'Bytes written to block devices.', (usage) =>
    diskBytes(usage, 'write'),
  ),
];
