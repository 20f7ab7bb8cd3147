/**
 * Compares the versions of the nodes, so that the operator sees during an upgrade which nodes are
 * left.
 */

import { compareNatural } from '#lib/text/natural';
import { isDockerVersion } from '#model/node/engine-version';
import type { NodeJson } from '#services/shared/api-types/cluster';

export function versionOf({ Description }: NodeJson): string {
  return Description.Engine?.EngineVersion ?? '';
}

/** The newest version of shoald on any node; empty if no node has reported one. */
export function newestVersion(nodes: readonly NodeJson[]): string {
  const versions = nodes.map(versionOf).filter((version) => !isDockerVersion(version));
  return versions.sort(compareNatural).at(-1) ?? '';
}

/** The version, with a note if it is not the newest one or not shoald's. */
export function markedVersion(version: string, newest: string): string {
  if (version === '' || version === newest) return version;
  return `${version} (${isDockerVersion(version) ? 'Docker' : 'older'})`;
}

/** A line for each version, newest first, with the names of its nodes. */
export function renderVersions(nodes: readonly NodeJson[]): string {
  const newest = newestVersion(nodes);
  return [...Map.groupBy(nodes, (node) => versionOf(node) || 'unknown')]
    .sort(([a], [b]) => compareNatural(b, a))
    .map(([version, own]) => {
      const marked = version === 'unknown' ? version : markedVersion(version, newest);
      const names = own.map(({ Description }) => Description.Hostname ?? '');
      return ` ${marked}: ${names.sort(compareNatural).join(', ')}\n`;
    })
    .join('');
}
