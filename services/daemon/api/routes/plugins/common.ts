/** What the routes of plugins share: the node's plugins, their JSON, their events and the policy. */
import { ShoalError } from '#lib/errors';
import type { PluginConfig } from '#machine/plugins/config';
import type { Plugins, PolicyCheck } from '#machine/plugins/plugins';
import type { Privilege } from '#machine/plugins/privileges';
import { type PluginSettings, settingsOf } from '#machine/plugins/settings';
import type { PluginRecord } from '#machine/plugins/types';
import { allowedBy, policyObjection } from '#model/host-access/policy';
import { type Permission, permissions } from '#model/settings/table';
import type { Backend } from '../../backend.ts';
import type { RouteDeps } from '../deps.ts';

export type PrivilegeJson = Privilege;

export interface PluginJson {
  readonly Config: PluginConfig;
  readonly Enabled: boolean;
  readonly Id: string;
  readonly Name: string;
  readonly PluginReference: string;
  readonly Settings: PluginSettings;
  /** Why an enabled plugin does not run. Docker has no such field. */
  readonly Problem?: string;
}

export function pluginsOf({ backend }: RouteDeps): Plugins {
  if (backend.plugins !== undefined) return backend.plugins;
  throw new ShoalError('unimplemented', 'this daemon cannot run plugins');
}

export function pluginJson(plugins: Plugins, record: PluginRecord): PluginJson {
  const problem = plugins.problemOf(record);
  return {
    Config: record.config,
    Enabled: record.isEnabled,
    Id: record.id,
    Name: record.name,
    PluginReference: record.reference,
    Settings: settingsOf(record.config, record.overrides),
    ...(problem === '' ? {} : { Problem: problem }),
  };
}

export function emitPluginEvent(
  { events }: RouteDeps,
  action: 'create' | 'disable' | 'enable' | 'pull' | 'push' | 'remove',
  { id, name }: Pick<PluginRecord, 'id' | 'name'>,
): void {
  events.emit({ type: 'plugin', action, id, attributes: { name }, scope: 'local' });
}

/** Undefined if this node is in a swarm whose policy it does not know. */
function allowedHere({ swarm, allowedHostAccess }: Backend): readonly Permission[] | undefined {
  if (swarm.membership().state === 'inactive') return permissions;
  const cluster = swarm.cluster();
  if (cluster !== undefined) return allowedBy(cluster.spec?.annotations?.labels);
  const told = allowedHostAccess?.();
  return told && permissions.filter((permission) => told.includes(permission));
}

export function policyCheck({ backend }: RouteDeps): PolicyCheck {
  return (name, needed) => {
    if (needed.length === 0) return;
    const allowed = allowedHere(backend);
    if (allowed === undefined) {
      throw new ShoalError(
        'unavailable',
        `plugin ${name} needs ${needed.join(', ')}, and this node does not know whether the ` +
          "swarm's policy allows that: it has not reached a leader yet",
      );
    }
    const objection = policyObjection(needed, allowed);
    if (objection === undefined) return;
    throw new ShoalError(
      'permission_denied',
      `plugin ${name} is refused: ${objection} on a manager`,
    );
  };
}
