/** Sends a new service, or the update of one. */
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type Api, path } from '#services/shared/client/api';
import { isSameService } from '#services/shared/service-spec/compare';
import type { DeployContext } from '../context.ts';
import { writeOnce } from '../wait/elections.ts';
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
function withAllAddresses(before: ServiceSpecJson, after: ServiceSpecJson): ServiceSpecJson {
  const ports = after.EndpointSpec?.Ports;
  if (ports === undefined || !before.EndpointSpec?.Ports?.some(({ HostIP }) => HostIP))
    return after;
  const Ports = ports.map((port) => ({ ...port, HostIP: port.HostIP || '0.0.0.0' }));
  return { ...after, EndpointSpec: { ...after.EndpointSpec, Ports } };
}

export interface Created extends Warnings {
  readonly ID: string;
}

export function createService(
  client: Api,
  body: ServiceSpecJson,
  headers: Record<string, string>,
): Promise<Created> {
  const create = (): Promise<Created> => client.post('/services/create', { body, headers });
  // Without a name, the client cannot look the service up, so it must not repeat the request.
  if (!body.Name) return create();
  return writeOnce(create, async () => {
    const found = await client.find<ServiceJson>(path`/services/${body.Name}`);
    return found && isSameService(found.Spec, body) ? { ID: found.ID } : undefined;
  });
}

/** Whether the service has been written since `before` was read, and now has this spec. */
export async function hasBecome(
  client: Api,
  before: ServiceJson,
  spec: ServiceSpecJson,
): Promise<boolean> {
  const now = await client.get<ServiceJson>(path`/services/${before.ID}`);
  return now.Version.Index !== before.Version.Index && isSameService(now.Spec, spec);
}

export function updateService(
  client: Api,
  service: ServiceJson,
  spec: ServiceSpecJson,
  query: Record<string, string>,
  headers: Record<string, string>,
): Promise<Warnings> {
  const version = String(service.Version.Index);
  const body = withAllAddresses(service.Spec, spec);
  const options = { query: { version, ...query }, body, headers };
  const wanted = query.rollback === undefined ? spec : (service.PreviousSpec ?? spec);
  return writeOnce<Warnings>(
    () => client.post(path`/services/${service.ID}/update`, options),
    async () => ((await hasBecome(client, service, wanted)) ? {} : undefined),
  );
}

export async function sendService(
  context: DeployContext,
  service: ServiceJson,
  body: ServiceSpecJson,
  query: Record<string, string> = {},
  headers: Record<string, string> = {},
): Promise<void> {
  refuseIgnoredReplicas(service, body);
  showWarnings(context, await updateService(context.client(), service, body, query, headers));
}

/** Begins a run of the job, also if it has a schedule. */
export async function forceRun(context: DeployContext, job: ServiceJson): Promise<void> {
  const { TaskTemplate } = job.Spec;
  const ForceUpdate = (TaskTemplate.ForceUpdate ?? 0) + 1;
  const body = { ...job.Spec, TaskTemplate: { ...TaskTemplate, ForceUpdate } };
  await sendService(context, job, body, { registryAuthFrom: 'spec' });
}
