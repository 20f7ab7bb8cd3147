/** The columns of `stats`, as docker shows them. */

import { humanSize } from '#lib/text/human';
import { humanMemory } from '#lib/text/memory';
import type { UsageJson } from '#services/shared/api-types/tasks';

export const usageHeads = ['CPU %', 'MEM USAGE / LIMIT', 'MEM %', 'NET I/O', 'BLOCK I/O', 'PIDS'];

/** Moves to the top left corner and clears the screen, as `docker stats` does. */
export const clearScreen: Uint8Array = Buffer.from('\x1b[H\x1b[J');

const nsPerPercent = 10_000_000;

function percent(value: number): string {
  return `${value.toFixed(2)}%`;
}

/** Dashes without a running container. */
export function usageRow(usage: UsageJson | undefined): readonly string[] {
  if (usage === undefined) return usageHeads.map(() => '--');
  const { CpuNanoseconds, Memory, MemoryLimit, Received, Sent, Read, Written, Processes } = usage;
  return [
    percent(CpuNanoseconds / nsPerPercent),
    `${humanMemory(Memory)} / ${humanMemory(MemoryLimit)}`,
    percent(MemoryLimit === 0 ? 0 : (Memory / MemoryLimit) * 100),
    `${humanSize(Received)} / ${humanSize(Sent)}`,
    `${humanSize(Read)} / ${humanSize(Written)}`,
    String(Processes),
  ];
}
