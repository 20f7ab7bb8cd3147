/** What a task uses, as the API and the archive show it. */

import type { TaskUsage } from '#proto/gen/shoal';

/** Sizes are in bytes. */
export function usageJson(usage: TaskUsage) {
  return {
    /** Processor time in the last second. */
    CpuNanoseconds: usage.cpuNs,
    Memory: usage.memoryBytes,
    MemoryLimit: usage.memoryLimitBytes,
    Received: usage.receivedBytes,
    Sent: usage.sentBytes,
    Read: usage.readBytes,
    Written: usage.writtenBytes,
    Processes: usage.processes,
  };
}
