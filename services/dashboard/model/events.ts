/** Describes an event of `/events` in a line. */
import type { Cluster } from './cluster.ts';
import { withoutDigest } from './text.ts';

export interface ClusterEvent {
  readonly Type: string;
  readonly Action: string;
  readonly Actor: { readonly ID: string; readonly Attributes?: Readonly<Record<string, string>> };
  readonly time: number;
  readonly cursor?: string;
  readonly by?: string;
}

const actionTexts: Readonly<Record<string, string>> = {
  create: 'created',
  update: 'updated',
  remove: 'removed',
};
const fieldTexts: Readonly<Record<string, string>> = {
  updatestate: 'update',
  desiredstate: 'desired state',
};

/** For example `state starting → running, on w1`. */
export function eventText(
  cluster: Cluster,
  { Action, Actor: { Attributes = {} } }: ClusterEvent,
): string {
  const parts = Object.entries(Attributes)
    .filter(([key]) => key.endsWith('.old'))
    .map(([key, old]) => {
      const field = key.slice(0, -'.old'.length);
      const values = [old, Attributes[`${field}.new`] ?? Attributes[field] ?? ''];
      return `${fieldTexts[field] ?? field} ${values.map((value) => withoutDigest(value) || 'none').join(' → ')}`;
    });
  if (parts.length === 0) parts.push(actionTexts[Action] ?? Action);
  const { 'node.id': nodeId, error } = Attributes;
  if (nodeId) parts.push(`on ${cluster.nameOf('node', nodeId)}`);
  return parts.join(', ') + (error ? `: ${error}` : '');
}
