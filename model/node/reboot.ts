/** The label in which `shoal node reboot` records how far it has come with a node. */
import { type Node, NodeSpecAvailability } from '#proto/gen/swarm';
import { type Labels, settings } from '../settings/table.ts';

/** Updates of Debian and Ubuntu create this file if they take effect only after a reboot. */
export const rebootRequiredFile = '/run/reboot-required';

/** These labels describe a passing state of a node, such as a drain, so its successor does not get them. */
export const upkeepLabels: readonly string[] = [
  settings.volumesDrain.name,
  settings.reboot.name,
  settings.handOver.name,
  settings.edgeHealth.name,
  settings.laterState.name,
];

export type RebootMark =
  /** The node had this availability and this boot id when its turn began. */
  | { readonly kind: 'open'; readonly availability: string; readonly bootId: string }
  /** The node is back, but the command has yet to reboot the others of its `batch`. */
  | { readonly kind: 'done'; readonly batch: string; readonly atMs: number };

/** Undefined also for a text that the command has not written. */
export function rebootMarkOf(labels: Labels | undefined): RebootMark | undefined {
  const text = labels?.[settings.reboot.name] ?? '';
  const [, word, rest = ''] = /^(active|pause|drain|done):(.+)$/.exec(text) ?? [];
  if (word === undefined) return undefined;
  if (word !== 'done') return { kind: 'open', availability: word, bootId: rest };
  const [batch = '', ...time] = rest.split(':');
  return { kind: 'done', batch, atMs: Date.parse(time.join(':')) };
}

/** Also ends a hand-over. */
export function withRebootMark(labels: Labels | undefined, mark: RebootMark | undefined): Labels {
  const {
    [settings.reboot.name]: _former,
    [settings.handOver.name]: _ended,
    ...others
  } = labels ?? {};
  if (mark === undefined) return others;
  const text =
    mark.kind === 'done'
      ? `done:${mark.batch}:${new Date(mark.atMs).toISOString()}`
      : `${mark.availability}:${mark.bootId}`;
  return { ...others, [settings.reboot.name]: text };
}

/** A drain alone does not count, because drained managers often serve routes for good. */
export function isDrainedForReboot(node: Node | undefined): boolean {
  return node?.spec?.availability === NodeSpecAvailability.DRAIN && isRebooting(node);
}

/** Whether the node's primaries must stop, while its other tasks run on and help to elect new ones. */
export function handsOverPrimaries(node: Node | undefined): boolean {
  const isAsked = node?.spec?.annotations?.labels[settings.handOver.name] === 'true';
  return isAsked && isDrainedForReboot(node);
}

export function isRebooting({ spec }: Node): boolean {
  return rebootMarkOf(spec?.annotations?.labels)?.kind === 'open';
}
