/**
 * The node must report the plugins that the task needs: network drivers, volume drivers other than
 * `local`, and the log driver. A node that reports no engine passes.
 */

import { isFileLogDriver, noLogDriver } from '#model/logging/log-driver';
import { isLan } from '#model/network/network';
import { MountType, type Node, type Task } from '#proto/gen/swarm';
import { countNodes, type Filter } from './filter.ts';

interface DriverKind {
  /** As in the description of a node. */
  readonly type: string;
  /** The drivers of this kind that the task names and that a node may lack. */
  namesIn(task: Task): readonly (string | undefined)[];
  /** Whether a node may leave the whole kind out of its description, as Docker before 1.13 does. */
  readonly mayBeUnlisted?: boolean;
}

const driverKinds: readonly DriverKind[] = [
  {
    type: 'Volume',
    namesIn: ({ spec }) =>
      (spec?.container?.mounts ?? [])
        .filter(({ type }) => type === MountType.VOLUME)
        .map(({ volumeOptions }) => volumeOptions?.driverConfig?.name)
        .filter((name) => name !== 'local'),
  },
  {
    type: 'Network',
    // The macvlan filter (abilities.ts) checks LANs and explains them better.
    namesIn: ({ networks }) =>
      networks.map(({ network }) => (network && !isLan(network) ? network.driverState?.name : '')),
  },
  {
    type: 'Log',
    namesIn: ({ logDriver, spec }) => {
      const name = (logDriver ?? spec?.logDriver)?.name ?? '';
      return isFileLogDriver(name) || name === noLogDriver ? [] : [name];
    },
    mayBeUnlisted: true,
  },
];

interface Need {
  readonly kind: DriverKind;
  /** Any of them will do. */
  readonly spellings: readonly string[];
  readonly text: string;
}

function needsOf(kind: DriverKind, task: Task): Need[] {
  return kind.namesIn(task).flatMap((name) => {
    if (!name) return [];
    const text = `${kind.type.toLowerCase()} driver ${name}`;
    return { kind, spellings: [name, `${name}:latest`], text };
  });
}

function isUnmet({ kind, spellings }: Need, { description }: Node): boolean {
  const listed = description?.engine?.plugins.filter(({ type }) => type === kind.type);
  const isKnown = listed !== undefined && (listed.length > 0 || kind.mayBeUnlisted !== true);
  return isKnown && !listed.some(({ name }) => spellings.includes(name));
}

export function pluginFilter(task: Task): Filter | undefined {
  const needs = driverKinds.flatMap((kind) => needsOf(kind, task));
  if (needs.length === 0) return undefined;
  return {
    lacks: ({ node }) => needs.find((need) => isUnmet(need, node))?.text,
    explain: (nodes) => `missing plugin on ${countNodes(nodes)}`,
  };
}
