/** Decides whether a disk is filling or full, and words the conditions of disks. Pure. */
import type { DiskProblem } from '#lib/disk/problem';
import type { DiskSpace } from '#lib/disk/space';
import { type ConditionType, nodeCondition } from '#model/node/conditions';
import type { NodeCondition } from '#proto/gen/swarm';

export type DiskState = DiskProblem | 'no-inodes' | 'stalled' | Filling;
/** In these states the disk still takes writes. */
type Filling = 'filling' | 'few-inodes';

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

/** Less than the 15% at which a node removes unused images, so that it tries this first. */
const fillingBelowShare = 0.1;
/** A tenth of a large disk lasts for a long time. */
const fillingBelowBytesMax = 50 * 1024 ** 3;
const fillingBelowInodesMax = 1_000_000;
/** Files that come and go, such as those of a build, must not end the condition each time. */
const fillingRecoveryFactor = 1.5;

export function isFilling(state: DiskState | undefined): state is Filling {
  return state === 'filling' || state === 'few-inodes';
}

/** Blocks that are reserved for root do not count, as in df(1). */
export function fillingBelowBytes({ sizeBytes, freeBytes, availableBytes }: DiskSpace): number {
  const usableBytes = sizeBytes === 0 ? 0 : sizeBytes - freeBytes + availableBytes;
  return Math.min(fillingBelowBytesMax, usableBytes * fillingBelowShare);
}

/** How much the disk can take before it is filling. */
export function roomBytesOf(space: DiskSpace): number {
  return Math.max(0, Math.floor(space.availableBytes - fillingBelowBytes(space)));
}

/** Judges a disk that takes writes. */
export function judgeFilling(space: DiskSpace, before: DiskState | undefined): Filling | undefined {
  const { availableBytes, freeInodes, inodes = 0 } = space;
  const bytesMin = fillingBelowBytes(space);
  const inodesMin = Math.min(fillingBelowInodesMax, inodes * fillingBelowShare);
  const hadNoSpace = before === 'filling' || before === 'full';
  const hadNoInodes = before === 'few-inodes' || before === 'no-inodes';
  if (hadNoSpace && availableBytes < bytesMin * fillingRecoveryFactor) return 'filling';
  if (hadNoInodes && freeInodes < inodesMin * fillingRecoveryFactor) return 'few-inodes';
  if (availableBytes < bytesMin) return 'filling';
  return freeInodes < inodesMin ? 'few-inodes' : undefined;
}

interface Words {
  readonly type: ConditionType;
  readonly summary: string;
  readonly remedy: string;
}

const prune = 'for example with "shoal system prune"';

const words: Readonly<Record<DiskState, Words>> = {
  filling: {
    type: 'disk-filling',
    summary: 'disk filling',
    remedy: `enlarge it or free space there, ${prune}`,
  },
  'few-inodes': {
    type: 'disk-filling',
    summary: 'disk filling (few inodes)',
    remedy: `remove files there, ${prune}`,
  },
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
  stalled: {
    type: 'disk-stalled',
    summary: 'disk stalled',
    remedy: 'look for errors in the kernel log, and check the storage behind it',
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
  const refusesTasks = !isFilling(state);
  const effect = refusesTasks
    ? 'this node keeps its containers and takes no new tasks'
    : 'once it is full, writes fail and this node takes no new tasks';
  const message = `${summary}: ${effect}; ${remedy}`;
  return nodeCondition({ type, summary, message, refusesTasks });
}

export function slowCondition(directory: string): NodeCondition {
  const summary = `disk slow: ${directory}`;
  const message =
    `${summary}: its writes have been taking seconds; ` +
    'look for a program that keeps it busy, and check the storage behind it';
  return nodeCondition({ type: 'disk-slow', summary, message });
}
