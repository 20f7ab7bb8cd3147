/** What nodes report about their volumes, and how managers read it. */
import { sha256Hex } from '#lib/sha256';
import type { NodeVolume, Node as SwarmNode } from '#proto/gen/swarm';
import type { VolumeOptions } from './driver-options.ts';

type Node = Pick<SwarmNode, 'description'>;

/** Marks the volumes that a container got without naming them, as in Docker. */
export const anonymousLabel = 'com.docker.volume.anonymous';
/** The shortest time between two reports: a leader accepts only a few within a few seconds. */
export const volumeReportPeriodMs = 2_000;
/** The list of removed volumes in a node's description: about 50 with usual names. */
export const reportedRemovalsBytesMax = 2 * 1024;
/** Enough to tell options apart, and too short to confirm a guessed password in them. */
const digestLength = 6;

/** The same text for the same options, whatever their order. */
export function optionsText(options: VolumeOptions): string {
  return JSON.stringify(Object.entries(options).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Empty if there are no options. */
export function optionsDigest(options: VolumeOptions): string {
  if (Object.keys(options).length === 0) return '';
  return sha256Hex(optionsText(options)).slice(0, digestLength);
}

export function mayHaveOptions({ hasOptions, isDamaged }: NodeVolume): boolean {
  return hasOptions || isDamaged;
}

/** Undefined proves nothing: the report may be late or cut off. */
export function reportedVolume(node: Node | undefined, name: string): NodeVolume | undefined {
  return node?.description?.volumes.find((volume) => volume.name === name);
}

/** When a user removed the volume from the node, if the node reports that. */
export function reportedRemoval(node: Node | undefined, name: string): NodeVolume['createdAt'] {
  return node?.description?.removedVolumes.find((volume) => volume.name === name)?.createdAt;
}
