/** The JSON of `/containers/{id}/stats`, from which clients compute what `docker stats` shows. */
import type {
  ContainerUsage,
  CpuUsage,
  DeviceCount,
  InterfaceCounters,
} from '#machine/containers/usage';
import { zeroTimeText } from '#model/base/time';

function cpuJson(cpu: CpuUsage | undefined, node: ContainerUsage['node'] | undefined) {
  return {
    cpu_usage: {
      total_usage: cpu?.totalNs ?? 0,
      ...(cpu === undefined || cpu.perCpuNs.length === 0 ? {} : { percpu_usage: cpu.perCpuNs }),
      usage_in_kernelmode: cpu?.kernelNs ?? 0,
      usage_in_usermode: cpu?.userNs ?? 0,
    },
    ...(node === undefined ? {} : { system_cpu_usage: node.cpuNs, online_cpus: node.cpus }),
    throttling_data: {
      periods: cpu?.periods ?? 0,
      throttled_periods: cpu?.throttledPeriods ?? 0,
      throttled_time: cpu?.throttledNs ?? 0,
    },
  };
}

function memoryJson(memory: NonNullable<ContainerUsage['memory']>) {
  const { bytes, bytesMax, details, failures, limitBytes } = memory;
  return {
    usage: bytes,
    ...(bytesMax === undefined ? {} : { max_usage: bytesMax }),
    stats: details,
    ...(failures === 0 ? {} : { failcnt: failures }),
    limit: limitBytes,
  };
}

function countsJson(counts: readonly DeviceCount[] | undefined) {
  if (counts === undefined || counts.length === 0) return null;
  return counts.map(({ major, minor, operation: op, value }) => ({ major, minor, op, value }));
}

/** The kernel no longer counts what is null here. */
function ioJson(io: ContainerUsage['io'] | undefined) {
  return {
    io_service_bytes_recursive: countsJson(io?.bytes),
    io_serviced_recursive: countsJson(io?.operations),
    io_queue_recursive: null,
    io_service_time_recursive: null,
    io_wait_time_recursive: null,
    io_merged_recursive: null,
    io_time_recursive: null,
    sectors_recursive: null,
  };
}

function interfaceJson({ received, sent }: InterfaceCounters) {
  return {
    rx_bytes: received.bytes,
    rx_packets: received.packets,
    rx_errors: received.errors,
    rx_dropped: received.dropped,
    tx_bytes: sent.bytes,
    tx_packets: sent.packets,
    tx_errors: sent.errors,
    tx_dropped: sent.dropped,
  };
}

function timeJson(usage: ContainerUsage | undefined): string {
  return usage === undefined ? zeroTimeText : new Date(usage.readAtMs).toISOString();
}

/** `usage` is undefined while the container does not run, `previous` for the first sample. */
export function usageJson(
  { id, name }: { readonly id: string; readonly name: string },
  usage: ContainerUsage | undefined,
  previous: ContainerUsage | undefined,
) {
  const networks = Object.entries(usage?.networks ?? {}).map(
    ([key, counters]) => [key, interfaceJson(counters)] as const,
  );
  const limit = usage?.processes.limit;
  return {
    read: timeJson(usage),
    preread: timeJson(previous),
    pids_stats: {
      ...(usage && { current: usage.processes.count }),
      ...(limit === undefined ? {} : { limit }),
    },
    blkio_stats: ioJson(usage?.io),
    num_procs: 0,
    storage_stats: {},
    cpu_stats: cpuJson(usage?.cpu, usage?.node),
    precpu_stats: cpuJson(previous?.cpu, previous?.node),
    memory_stats: { ...(usage?.memory && memoryJson(usage.memory)) },
    name: `/${name}`,
    id,
    ...(networks.length > 0 && { networks: Object.fromEntries(networks) }),
  };
}
