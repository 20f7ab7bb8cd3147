/**
 * Turns privileges, devices and host namespaces into container labels. What the swarm's policy does
 * not allow is left out with a warning, so that every file deploys that `docker stack` deploys.
 */

import { isShoalError, orError } from '#lib/errors';
import { neededBy, policyObjection } from '#model/host-access/policy';
import { hostAccessOf } from '#model/host-access/settings';
import { hostNamespaces, type Permission, type Setting, settings } from '#model/settings/table';
import type { Project, ProjectService } from '../load.ts';
import type { DeviceRequest } from '../model/host-access.ts';
import type { Scope } from './scope.ts';

interface Access {
  /** The keys of the file that it stands for. */
  readonly keys: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** In the notation of `--gpus`. Without a count or ids, Compose asks for all. */
function gpusText({ driver, count, device_ids = [], capabilities = [] }: DeviceRequest): string {
  const fields = {
    count: count || (device_ids.length === 0 ? 'all' : ''),
    driver: driver ?? '',
    device: device_ids.join(','),
    capabilities: capabilities.filter((name) => name !== 'gpu').join(','),
  };
  const set = Object.entries(fields).filter(([, value]) => value !== '');
  return set.map(([key, value]) => `${key}=${value}`).join(',');
}

function accessBy({ name, type, compose = [] }: Setting, entries: readonly string[]): Access {
  return { keys: compose.join(', '), labels: { [name]: entries.join(type.separator) } };
}

function settingsOf(service: ProjectService): Access[] {
  const { privileged, devices = [], gpus = [], deploy } = service;
  const requests = [...gpus, ...(deploy?.resources?.reservations?.devices ?? [])];
  const cdi = requests.flatMap(({ driver, device_ids = [] }) =>
    driver === 'cdi' ? device_ids : [],
  );
  const cards = requests.filter(({ driver, count }) => driver !== 'cdi' && count !== '0');
  const shared = hostNamespaces.filter((kind) => service[kind] === 'host');
  const asked = [
    accessBy(settings.privileged, [String(privileged === true)]),
    accessBy(settings.devices, [...new Set([...devices, ...cdi])]),
    accessBy(settings.gpus, cards.map(gpusText)),
    { ...accessBy(settings.namespaces, shared), keys: shared.join(', ') },
  ];
  return asked.filter(({ labels }) => neededBy(labels).length > 0);
}

function isAllowed({ labels }: Access, allowed: readonly Permission[]): boolean {
  return neededBy(labels).every((permission) => allowed.includes(permission));
}

export function asksForHostAccess({ services }: Project): boolean {
  return Object.values(services).some((service) => settingsOf(service).length > 0);
}

export function hostAccessLabels(service: ProjectService, scope: Scope): Record<string, string> {
  const granted = settingsOf(service).filter((setting) => isAllowed(setting, scope.allowed));
  for (const { keys, labels } of granted) {
    const result = orError(() => hostAccessOf(labels));
    if (!isShoalError(result)) continue;
    const reason = result.message.replace(` (${result.details.field})`, '');
    throw scope.errorIn(keys, `is wrong: ${reason}`);
  }
  return Object.fromEntries(granted.flatMap(({ labels }) => Object.entries(labels)));
}

/** Names the settings that are left out; undefined if there are none. */
export function policyWarning(
  { services }: Project,
  allowed: readonly Permission[],
): string | undefined {
  const needed = new Set<Permission>();
  const places: string[] = [];
  for (const [name, service] of Object.entries(services)) {
    const refused = settingsOf(service).filter((setting) => !isAllowed(setting, allowed));
    for (const permission of refused.flatMap(({ labels }) => neededBy(labels)))
      needed.add(permission);
    if (refused.length > 0) places.push(`${name} (${refused.map(({ keys }) => keys).join(', ')})`);
  }
  const objection = policyObjection([...needed], allowed);
  return objection && `Ignoring options of ${places.join(', ')}: ${objection}`;
}
