/** Decides whether a disk is full, and words the conditions of disks. Pure. */
import type { DiskProblem } from '#lib/disk/problem';
import type { DiskSpace } from '#lib/disk/space';
import { createNodeCondition, type NodeCondition } from '#proto/gen/swarm';

export type DiskState = DiskProblem | 'no-inodes';

/** A disk counts as full shortly before it is, so that tasks do not fail halfway through a start. */
const fullBelowBytesMax = 16 * 1024 * 1024;
/** The limit for a small disk, as a share of its size. */
const fullBelowShare = 0.02;
/** A container needs about twenty. */
const fullBelowInodes = 64;
/** A full disk must get this many times the limit, so that it does not change state all the time. */
const recoveryFactor = 2;

/** Undefined if the disk has room. `before` is its previous state. */
export function judgeSpace(space: DiskSpace, before: DiskState | undefined): DiskState | undefined {
  const factor = before === 'full' || before === 'no-inodes' ? recoveryFactor : 1;
  const bytesMin = Math.min(fullBelowBytesMax, space.sizeBytes * fullBelowShare);
  if (space.availableBytes < bytesMin * factor) return 'full';
  return space.freeInodes < fullBelowInodes * factor ? 'no-inodes' : undefined;
}

interface Words {
  readonly type: string;
  readonly summary: string;
  readonly remedy: string;
}

const prune = 'for example with "docker system prune"';

const words: Readonly<Record<DiskState, Words>> = {
  full: { type: 'disk-full', summary: 'disk full', remedy: `free space there, ${prune}` },
  'no-inodes': {
    type: 'disk-full',
    summary: 'disk full (no inodes)',
    remedy: `remove files there, ${prune}`,
  },
  'read-only': {
    type: 'disk-read-only',
    summary: 'disk read-only',
    remedy: 'look for errors in the kernel log, and mount it writable',
  },
  failing: {
    type: 'disk-failing',
    summary: 'disk failing',
    remedy: 'look for errors in the kernel log, and repair it',
  },
};

export function diskCondition(state: DiskState, directory: string): NodeCondition {
  const { type, remedy } = words[state];
  const summary = `${words[state].summary}: ${directory}`;
  const message = `${summary}: this node keeps its containers and takes no new tasks; ${remedy}`;
  return createNodeCondition({ type, summary, message, refusesTasks: true });
}
