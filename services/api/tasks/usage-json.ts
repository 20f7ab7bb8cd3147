/** What a task uses, as the API and the archive show it. */

import type { TaskUsage } from '#proto/gen/shoal';
import type { UsageJson } from '#services/api-types/tasks';

export function usageJson(usage: TaskUsage): UsageJson {
  return {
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
