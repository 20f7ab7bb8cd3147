/**
 * Creates, reads and removes services. A spec is stored as the client sent it; the orchestrators
 * create the tasks. Updates are in `update.ts`.
 */

import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import { randomName } from '#lib/text/random-name';
import { recordRemoval } from '#manager/state/history/deployments';
import { olderManagers } from '#model/checks/levels/managers';
import { validateServiceSpec } from '#model/checks/service';
import { withAutoscaling } from '#model/scaling/replicas';
import { newJobStatus } from '#model/schedule/status';
import { withDefaults } from '#model/updates/defaults';
import {
  Annotations,
  type CreateServiceRequest,
  type ListServicesRequestFilters,
  Service,
  type ServiceSpec,
  type TaskSpec,
} from '#proto/gen/swarm';
import type { ReadTx, TableView, WriteTx } from '../../state/store/types.ts';
import { emptyOrIncludes, matchesAnnotations } from '../filters.ts';
import { redactService } from '../redact.ts';
import { requireId, requireStored } from '../request.ts';
import { refuseInDocker } from '../takeover/refusals.ts';
import type { ControlDeps, ControlHandlers } from '../types.ts';
import { admit } from './admission.ts';
import { joinCopy } from './copies.ts';
import { withSignedImages } from './signatures.ts';
import { listStatusesInTurns } from './status.ts';
import { recordApprovals } from './volume-approvals.ts';
import { awaitVolumeReports } from './volume-options.ts';

type ServiceMethods =
  'getService' | 'listServices' | 'createService' | 'removeService' | 'listServiceStatuses';

export function serviceHandlers(deps: ControlDeps): Pick<ControlHandlers, ServiceMethods> {
  const { store, random } = deps;
  return {
    getService: async ({ serviceId, insertDefaults }) => {
      const service = redactService(requireStored(store.view, 'service', serviceId));
      if (!insertDefaults) return { service };
      const spec = service.spec && withDefaults(service.spec, service.upstream);
      return { service: { ...service, spec } };
    },
    listServices: async ({ filters }) => {
      const candidates = serviceCandidates(store.view.service, filters);
      const services = candidates.filter((service) => matches(filters, service));
      return { services: services.map(redactService) };
    },
    createService: async (request) => {
      const spec = withName(request.spec, store.view, random);
      validateServiceSpec(spec);
      await awaitVolumeReports(deps, spec);
      const signed = await withSignedImages(deps, request.spec ?? spec);
      const service = await createService(deps, signed, request);
      return { service: redactService(service) };
    },
    removeService: async ({ serviceId, mark }) => {
      const id = requireId('service', serviceId);
      await store.update((tx) => {
        const service = tx.service.get(id);
        refuseInDocker(service, 'remove');
        tx.remove('service', id);
        if (service !== undefined) recordRemoval(tx, service, mark);
      });
      return {};
    },
    listServiceStatuses: (request) => listStatusesInTurns(store.view, request),
  };
}

/** Gives a service without a name a generated one. */
function withName<T extends ServiceSpec | undefined>(spec: T, view: ReadTx, random: Random): T {
  if (spec === undefined || (spec.annotations?.name ?? '') !== '') return spec;
  const isTaken = (name: string): boolean => view.service.where('name', name).length > 0;
  const name = randomName(isTaken, random) ?? '';
  return { ...spec, annotations: { ...(spec.annotations ?? Annotations.create()), name } };
}

function createService(
  deps: ControlDeps,
  sent: ServiceSpec,
  { volumeRights: rights, mark }: CreateServiceRequest,
): Promise<Service> {
  const { store, random } = deps;
  const id = newId(random);
  return store.update((tx) => {
    // Choose the name in the transaction, so that concurrent requests get different ones.
    const spec = withName(sent, tx, random);
    const attached = admit({ cause: 'create', view: tx, deps, spec, stored: undefined, rights });
    recordApprovals(tx, id, { before: undefined, after: spec.task, rights, isRollback: false });
    const service = { ...newService(deps, tx, id, attached), copyId: joinCopy(tx, spec) };
    return tx.create('service', { ...service, creationMark: mark });
  });
}

/** The spec must be admitted. */
export function newService(
  { clock }: ControlDeps,
  tx: WriteTx,
  id: string,
  spec: ServiceSpec,
): Service {
  // The first spec has version 0, so each update has a higher one.
  const specVersion = { index: 0 };
  const jobStatus = newJobStatus(spec, clock.now());
  // An older leader would drop the seed, and so change the hostnames.
  const keepsHostnames = olderManagers(tx, 'keptHostnames').length === 0;
  return Service.create({
    id,
    specVersion,
    jobStatus,
    creator: tx.actor,
    hostnameSeed: keepsHostnames ? (spec.annotations?.name.toLowerCase() ?? '') : '',
    ...withAutoscaling(spec),
  });
}

/** Uses an index if the filters allow it, ordered by id. The caller still applies `matches`. */
function serviceCandidates(
  table: TableView<'service'>,
  filters: ListServicesRequestFilters | undefined,
): readonly Service[] {
  const { names = [], idPrefixes = [] } = filters ?? {};
  if (names.length === 0 && idPrefixes.length === 0) return table.all();
  const found =
    names.length > 0
      ? names.flatMap((name) => table.where('name', name))
      : idPrefixes.flatMap((prefix) => table.withIdPrefix(prefix));
  const byId = new Map(found.map((service) => [service.id, service]));
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function matches(filters: ListServicesRequestFilters | undefined, { id, spec }: Service): boolean {
  if (filters === undefined) return true;
  const runtime = runtimeOf(spec?.task);
  return (
    matchesAnnotations(filters, id, spec?.annotations) && emptyOrIncludes(filters.runtimes, runtime)
  );
}

/** The runtime of a spec's tasks, as clients name it in filters. */
export function runtimeOf(spec: TaskSpec | undefined): string {
  if (spec?.attachment !== undefined) return 'attachment';
  return spec?.generic === undefined ? 'container' : spec.generic.kind;
}
