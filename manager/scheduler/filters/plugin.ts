/**
 * The node must report the plugins that the task needs: network drivers, volume drivers other than
 * `local`, and the log driver. A node that reports no engine passes.
 */
import { MountType, type Node, type Task } from '#proto/gen/swarm';
import { isFileLogDriver, noLogDriver } from '#proto/model/logging/log-driver';
import { isLan } from '#proto/model/network';
import { countNodes, type Filter } from './filter.ts';

interface RequiredPlugin {
  readonly type: 'Network' | 'Volume' | 'Log';
  readonly name: string;
}

function requiredPlugins(task: Task): RequiredPlugin[] {
  const wanted: RequiredPlugin[] = [];
  for (const mount of task.spec?.container?.mounts ?? []) {
    const driver = mount.type === MountType.VOLUME ? mount.volumeOptions?.driverConfig?.name : '';
    if (driver !== undefined && driver !== '' && driver !== 'local') {
      wanted.push({ type: 'Volume', name: driver });
    }
  }
  for (const { network } of task.networks) {
    const driver = network?.driverState?.name ?? '';
    // The macvlan filter (abilities.ts) checks these and explains them better.
    if (driver !== '' && !(network !== undefined && isLan(network)))
      wanted.push({ type: 'Network', name: driver });
  }
  const logDriver = (task.logDriver ?? task.spec?.logDriver)?.name ?? '';
  const isEverywhere = isFileLogDriver(logDriver) || logDriver === noLogDriver;
  if (!isEverywhere) wanted.push({ type: 'Log', name: logDriver });
  return wanted;
}

function hasPlugin(node: Node, { type, name }: RequiredPlugin): boolean {
  const plugins = node.description?.engine?.plugins;
  if (plugins === undefined) return true;
  // Engines older than 1.13 report no log drivers at all; nothing can be concluded from that.
  if (type === 'Log' && !plugins.some((plugin) => plugin.type === 'Log')) return true;
  return plugins.some(
    (plugin) => plugin.type === type && (plugin.name === name || plugin.name === `${name}:latest`),
  );
}

export function pluginFilter(task: Task): Filter | undefined {
  const wanted = requiredPlugins(task);
  if (wanted.length === 0) return undefined;
  return {
    lacks: (info) => {
      const missing = wanted.find((plugin) => !hasPlugin(info.node, plugin));
      return missing && `${missing.type.toLowerCase()} driver ${missing.name}`;
    },
    explain: (nodes) => `missing plugin on ${countNodes(nodes)}`,
  };
}
