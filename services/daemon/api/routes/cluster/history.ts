/** `history`, `rollback` and `explain` below `/shoal/v1/services/{id}`. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { lostProtectionWarnings, withProtectionsOf } from '#model/edge/named-routes';
import { withAutoscaling } from '#model/scaling/replicas';
import { requireRevision } from '#model/updates/history';
import {
  hasWorked,
  outcomeText,
  previousRevisionOf,
  requireRollbackSpec,
  withOutcomes,
} from '#model/updates/outcome';
import {
  ServiceRevisionOutcome as Outcome,
  type Service,
  type ServiceRevision,
  type ServiceSpec,
  UpdateServiceRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { markHeader, parseMark } from '#services/shared/service-spec/deployment-mark';
import { changesJson, problemJson, revisionJson, specJson } from '../../convert/history.ts';
import { json } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { dryRunBackend } from '../dry-run/backend.ts';
import { type Control, callOptions } from './control.ts';
import { resolveService } from './resolve.ts';
import { withRequestAuth } from './service-spec.ts';

interface Call {
  readonly deps: RouteDeps;
  readonly control: Control;
  readonly request: ApiRequest;
  readonly service: Service;
}

function revisionNumber(text: string): number {
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text);
  const want = 'want a number that "shoal service history" shows';
  throw new ShoalError('invalid_argument', `invalid revision ${JSON.stringify(text)}: ${want}`);
}

async function revisionsOf({ control, request, service }: Call): Promise<ServiceRevision[]> {
  const { revisions } = await control.listServiceRevisions(
    { serviceId: service.id },
    callOptions(request),
  );
  return withOutcomes(revisions);
}

/** All revisions or, if the path names one, that one with its spec. */
export async function history(call: Call) {
  const { request, service } = call;
  const revisions = await revisionsOf(call);
  const wanted = request.param('revision');
  if (wanted === '') return revisions.map((revision) => revisionJson(revision, revisions));
  const found = requireRevision(service, revisions, revisionNumber(wanted));
  return { ...revisionJson(found, revisions), ...(found.spec && { Spec: specJson(found.spec) }) };
}

interface Return {
  /** Undefined if the history no longer has it. */
  readonly revision: ServiceRevision | undefined;
  readonly spec: ServiceSpec;
  readonly networkNames: Readonly<Record<string, string>>;
  /** Undefined if the service has that spec already. */
  readonly update: Partial<UpdateServiceRequest> | undefined;
}

/** The same request as that of Docker's clients. */
function toPrevious({ service }: Call, revisions: readonly ServiceRevision[]): Return {
  const spec = requireRollbackSpec(service, revisions);
  const revision = previousRevisionOf(service, revisions);
  const networkNames = { ...revision?.networkNames, ...revisions.at(-1)?.networkNames };
  const update = { spec: service.spec, rollback: UpdateServiceRequestRollback.PREVIOUS };
  // The managers keep the replicas of an autoscaled service.
  return { revision, spec: withAutoscaling(spec, service).spec ?? spec, networkNames, update };
}

/** Sends the old spec as an update, so that it is checked like one, also against the user's role. */
async function toNamed(call: Call, revisions: readonly ServiceRevision[]): Promise<Return> {
  const { control, request, service } = call;
  const revision = requireRevision(service, revisions, revisionNumber(request.text('to')));
  const query = {
    serviceId: service.id,
    revision: revision.number,
    keepReplicas: request.flag('keepReplicas'),
    replaceMissing: request.flag('replaceMissing'),
  };
  const plan = await control.getRollbackSpec(query, callOptions(request));
  const isAutomatic = request.flag('keepProtections');
  const restored = isAutomatic ? withProtectionsOf(service.spec, plan.spec) : plan.spec;
  const spec = must(restored, 'a plan has a spec');
  const update = {
    spec: withRequestAuth(spec, request),
    restoredRevision: revision.number,
    isAutomatic,
  };
  const { networkNames, isCurrent } = plan;
  return { revision, spec, networkNames, update: isCurrent ? undefined : update };
}

export async function rollback(call: Call) {
  const { deps, control, request, service } = call;
  const serviceVersion =
    request.text('version') === ''
      ? service.meta?.version
      : { index: versionParam(request, 'service') };
  const revisions = await revisionsOf(call);
  const { revision, spec, networkNames, update } =
    request.texts('to').length > 0 ? await toNamed(call, revisions) : toPrevious(call, revisions);
  if (update === undefined) return { Changes: [], Unchanged: true };
  const mark = parseMark(request.header(markHeader));
  const whole = { serviceId: service.id, serviceVersion, mark, ...update };
  const copy = request.flag('dryRun') ? await dryRunBackend(deps, request) : undefined;
  const target = copy?.swarm.control() ?? control;
  await target.updateService(UpdateServiceRequest.create(whole), callOptions(request));
  const isBad = revision && !hasWorked(revision) && revision.outcome !== Outcome.OPEN;
  const warnings = [
    ...(isBad ? [`${outcomeText(revision)}, and this deploys it again`] : []),
    ...lostProtectionWarnings(spec, service.spec),
  ];
  return {
    /** The restored revision. Absent if the history no longer has it. */
    Revision: revision?.number,
    /** From the spec that the service had to the restored one. */
    Changes: changesJson(must(service.spec, 'a service has a spec'), spec, networkNames),
    Warnings: warnings.length > 0 ? warnings : undefined,
  };
}

/** `Summary` is like `2 of 3 tasks running`. */
export async function explain({ control, request, service }: Call) {
  const { summary, problems } = await control.getServiceExplanation(
    { serviceId: service.id },
    callOptions(request),
  );
  const name = service.spec?.annotations?.name ?? '';
  return { ID: service.id, Name: name, Summary: summary, Problems: problems.map(problemJson) };
}

/** Resolves the service of the path, and answers with the result of `run`. */
function onService(run: (call: Call) => Promise<object>): Handler<RouteDeps> {
  return async (deps, request) => {
    const control = deps.backend.swarm.control();
    const service = await resolveService(control, request, request.param('id'));
    return json(await run({ deps, control, request, service }));
  };
}

export const historyRoutes: Routes = [
  route('GET', '/shoal/v1/services/{id}/history', onService(history), {
    role: 'viewer',
    description: 'Lists the revisions of a service.',
  }),
  route('GET', '/shoal/v1/services/{id}/history/{revision}', onService(history), {
    role: 'viewer',
    description: 'Returns one revision of a service, with its spec.',
  }),
  route('POST', '/shoal/v1/services/{id}/rollback', onService(rollback), {
    role: 'operator',
    description: 'Restores the revision `to` of a service, or else the last one that has worked.',
  }),
  route('GET', '/shoal/v1/services/{id}/explain', onService(explain), {
    role: 'viewer',
    description: 'Explains why tasks of a service do not run.',
  }),
];
