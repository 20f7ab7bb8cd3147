/** What a service uses: networks, secrets and configs. */
import { own } from '#lib/objects';
import type { NetworkAttachmentJson } from '#services/api-types/specs';
import { modeDefault, type Reference } from '#services/parse/reference';
import type { ProjectService } from '../load.ts';
import type { Scope } from './scope.ts';

const defaultNetwork = 'default';

/** Networks of the node itself; containers there have no aliases. */
export const nodeNetworks: readonly string[] = ['host', 'none', 'bridge', 'default'];

/** Returns no key for a service with `network_mode`, whose network is not in the files. */
export function networkKeysOf({ networks = {}, network_mode }: ProjectService): string[] {
  if (network_mode !== undefined) return [];
  const keys = Object.keys(networks);
  return keys.length === 0 ? [defaultNetwork] : keys;
}

export function attachmentsOf(
  name: string,
  service: ProjectService,
  scope: Scope,
): NetworkAttachmentJson[] {
  if (service.network_mode !== undefined) return [{ Target: service.network_mode }];
  const attachments = networkKeysOf(service).map((key): NetworkAttachmentJson => {
    const network = own(scope.project.networks, key);
    if (network === undefined && key !== defaultNetwork) {
      throw scope.errorIn(
        'networks',
        `has the undefined network "${key}": add it under the top-level key networks`,
      );
    }
    const { aliases = [], driver_opts } = own(service.networks ?? {}, key) ?? {};
    const Target = network?.name ?? scope.nameOf(key);
    return {
      Target,
      ...(nodeNetworks.includes(Target) ? {} : { Aliases: [...aliases, name] }),
      ...(driver_opts === undefined ? {} : { DriverOpts: driver_opts }),
    };
  });
  return attachments.sort((a, b) => (a.Target < b.Target ? -1 : 1));
}

export function referencesOf(
  used: ProjectService['secrets'],
  kind: 'secrets' | 'configs',
  scope: Scope,
): Reference[] {
  const references = (used ?? []).map(({ source = '', target, uid, gid, mode }): Reference => {
    const data = own(scope.project[kind], source);
    if (data === undefined) {
      throw scope.errorIn(
        kind,
        `has the undefined ${kind.slice(0, -1)} "${source}": add it under the top-level key ${kind}`,
      );
    }
    const file = {
      Name: target ?? source,
      UID: uid ?? '0',
      GID: gid ?? '0',
      Mode: mode ?? modeDefault,
    };
    return { source: data.name ?? scope.nameOf(source), file };
  });
  // The order in the file must not matter, or a service would be updated without need.
  return references.sort((a, b) => (a.source < b.source ? -1 : Number(a.source > b.source)));
}
