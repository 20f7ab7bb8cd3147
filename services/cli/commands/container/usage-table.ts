/** The columns of `stats`, as docker shows them. */
import type { UsageJson } from '#services/api-types/tasks';
import { humanSize } from '../../output/human.ts';

export const usageHeads = ['CPU %', 'MEM USAGE / LIMIT', 'MEM %', 'NET I/O', 'BLOCK I/O', 'PIDS'];

/** Moves to the top left corner and clears the screen, as `docker stats` does. */
export const clearScreen: Uint8Array = Buffer.from('\x1b[H\x1b[J');

const nsPerPercent = 10_000_000;
const memoryUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
const unitBytes = 1024;

/** Powers of 1024 with four digits, as docker shows memory. */
export function memorySize(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= unitBytes && unit < memoryUnits.length - 1) {
    value /= unitBytes;
    unit++;
  }
  return `${Number(value.toPrecision(4))}${memoryUnits[unit]}`;
}

function percent(value: number): string {
  return `${value.toFixed(2)}%`;
}

/** Dashes without a running container. */
export function usageRow(usage: UsageJson | undefined): readonly string[] {
  if (usage === undefined) return usageHeads.map(() => '--');
  const { CpuNanoseconds, Memory, MemoryLimit, Received, Sent, Read, Written, Processes } = usage;
  return [
    percent(CpuNanoseconds / nsPerPercent),
    `${memorySize(Memory)} / ${memorySize(MemoryLimit)}`,
    percent(MemoryLimit === 0 ? 0 : (Memory / MemoryLimit) * 100),
    `${humanSize(Received)} / ${humanSize(Sent)}`,
    `${humanSize(Read)} / ${humanSize(Written)}`,
    String(Processes),
  ];
}
