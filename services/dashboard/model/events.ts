/** Describes an event of `/events` in a line. */
import type { EventJson } from '#services/shared/api-types/cluster';
import { versionText } from '#services/shared/service-spec/version-text';
import type { Cluster } from './cluster.ts';
import { shortDigest, withoutDigest } from './text.ts';

const actionTexts: Readonly<Record<string, string>> = {
  create: 'created',
  update: 'updated',
  remove: 'removed',
};
const prefixes: Readonly<Record<string, string>> = { state: '', desiredstate: 'desired state ' };

function rolloutText(state: string): string {
  if (state.startsWith('rollback')) return state.replace('_', ' ');
  return `update ${state === 'updating' ? 'started' : state}`;
}

/** A write of the leader in which nothing changed that the event names. */
export function isRoutine({ Action, by = '', Actor: { Attributes = {} } }: EventJson): boolean {
  return (
    Action === 'update' &&
    by.startsWith('system:') &&
    !Object.keys(Attributes).some((key) => key.endsWith('.old'))
  );
}

/** A node that joins has no name until it first reports, so its first events carry only the ID. */
export function objectName(cluster: Cluster, { Type, Actor }: EventJson): string {
  const name = Actor.Attributes?.name || Actor.ID;
  return (Type === 'node' && name === Actor.ID && cluster.rows.node.get(name)?.Name) || name;
}

/** For example `move failed, from w1 to w2: the disk is full`. */
function storageText(action: string, attributes: Readonly<Record<string, string>>): string {
  const { state, copy, message, 'from.name': from, 'node.name': to } = attributes;
  const what = [actionTexts[action] ?? action, state, copy && `as ${copy}`];
  const where = from && from !== to ? `from ${from} to ${to}` : to && `on ${to}`;
  const text = [what.filter(Boolean).join(' '), where].filter(Boolean).join(', ');
  return message ? `${text}: ${message}` : text;
}

/** For example `deployment 7 (3f9c2ab) succeeded: Add the basket`. */
function stackText(version: string, attributes: Readonly<Record<string, string>>): string {
  const { state, restored, message, error = message } = attributes;
  const subject = restored ? `${version}, a rollback to ${restored},` : version;
  return `${subject} ${state === 'running' ? 'started' : state}${error ? `: ${error}` : ''}`;
}

/** For example `starting → running, on w1`. */
export function eventText(
  cluster: Cluster,
  { Type, Action, Actor: { Attributes = {} } }: EventJson,
): string {
  if (Type === 'volume' || Type === 'backup-target') return storageText(Action, Attributes);
  if (Type === 'copy') return `${actionTexts[Action] ?? Action}, as a copy of ${Attributes.source}`;
  if (Type === 'role') return Attributes.message ?? Action;
  const { deployment, commit } = Attributes;
  const version = deployment ? `deployment ${versionText(Number(deployment), commit)}` : '';
  if (Type === 'stack') return stackText(version, Attributes);
  const parts = Object.entries(Attributes)
    .filter(([key]) => key.endsWith('.old'))
    .flatMap(([key, old]) => {
      const field = key.slice(0, -'.old'.length);
      const values = [old, Attributes[`${field}.new`] ?? Attributes[field] ?? ''];
      if (field === 'updatestate') return values[1] ? rolloutText(values[1]) : [];
      const prefix = prefixes[field] ?? `${field} `;
      const hasSameTag = new Set(values.map(withoutDigest)).size === 1;
      if (field === 'image' && hasSameTag && version !== '') return 'new image';
      const shorten = hasSameTag ? shortDigest : withoutDigest;
      return `${prefix}${values.map((value) => shorten(value) || 'none').join(' → ')}`;
    });
  if (parts.length === 0) parts.push(actionTexts[Action] ?? Action);
  if (version !== '') parts.push(`in ${version}`);
  const { 'node.id': nodeId, error } = Attributes;
  if (nodeId) parts.push(`on ${cluster.nameOf('node', nodeId)}`);
  return parts.join(', ') + (error ? `: ${error}` : '');
}
