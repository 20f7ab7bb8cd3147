/** Sends the update of a service. */
import type { ServiceJson } from '#services/api-types/cluster';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { path } from '#services/client/api';
import { isSameService } from '#services/service-spec/compare';
import type { DeployContext } from '../context.ts';
import { refuseIgnoredReplicas } from './replicas.ts';

export interface Warnings {
  readonly Warnings?: readonly string[] | null | undefined;
}

/** Whether sending `body` leaves a service with the spec that its last rollback restores. */
export function continuesRollback(before: ServiceJson, body: ServiceSpecJson): boolean {
  const isRollback = before.UpdateStatus?.State?.startsWith('rollback') === true;
  return isRollback && isSameService(before.Spec, body);
}

export function showWarnings(context: DeployContext, { Warnings }: Warnings): void {
  for (const warning of Warnings ?? []) context.note(`${warning}\n`);
}

/**
 * A port without an address keeps the stored one in an update, because Docker's clients leave it
 * out. This says that it is to be open on all addresses.
 */
export function withAllAddresses(before: ServiceSpecJson, after: ServiceSpecJson): ServiceSpecJson {
  const ports = after.EndpointSpec?.Ports;
  if (ports === undefined || !before.EndpointSpec?.Ports?.some(({ HostIP }) => HostIP))
    return after;
  const Ports = ports.map((port) => ({ ...port, HostIP: port.HostIP || '0.0.0.0' }));
  return { ...after, EndpointSpec: { ...after.EndpointSpec, Ports } };
}

export async function sendService(
  context: DeployContext,
  service: ServiceJson,
  body: ServiceSpecJson,
  query: Record<string, string> = {},
  headers: Record<string, string> = {},
): Promise<void> {
  refuseIgnoredReplicas(service, body);
  const version = String(service.Version.Index);
  const answer = await context.client().post<Warnings>(path`/services/${service.ID}/update`, {
    query: { version, ...query },
    body: withAllAddresses(service.Spec, body),
    headers,
  });
  showWarnings(context, answer);
}
