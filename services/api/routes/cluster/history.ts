/** `history`, `rollback` and `explain` below `/shoal/v1/services/{id}`. */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { type Service, UpdateServiceRequest } from '#proto/gen/swarm';
import { lostProtectionWarnings, withProtectionsOf } from '#proto/model/edge/named-routes';
import { requireRevision } from '#proto/model/revision/history';
import { markHeader, parseMark } from '#services/service-spec/deployment-mark';
import { changesJson, problemJson, revisionJson, specJson } from '../../convert/history.ts';
import { json } from '../../http/answer.ts';
import { type ApiRequest, versionParam } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { dryRunBackend } from '../dry-run/backend.ts';
import { type Control, callOptions, olderLeader } from './control.ts';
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

const explainOlderLeader = olderLeader('without history and explanations');

/** All revisions or, if the path names one, that one with its spec. */
export async function history({ control, request, service }: Call) {
  const { revisions } = await control
    .listServiceRevisions({ serviceId: service.id }, callOptions(request))
    .catch(explainOlderLeader);
  const wanted = request.param('revision');
  if (wanted === '') return revisions.map((revision) => revisionJson(revision, revisions));
  const found = requireRevision(service, revisions, revisionNumber(wanted));
  return { ...revisionJson(found, revisions), ...(found.spec && { Spec: specJson(found.spec) }) };
}

/** Sends the old spec as an update, so that it is checked like one, also against the user's role. */
export async function rollback({ deps, control, request, service }: Call) {
  const query = {
    serviceId: service.id,
    revision: revisionNumber(request.text('to')),
    keepReplicas: request.flag('keepReplicas'),
    replaceMissing: request.flag('replaceMissing'),
  };
  const serviceVersion =
    request.text('version') === ''
      ? service.meta?.version
      : { index: versionParam(request, 'service') };
  const plan = await control.getRollbackSpec(query, callOptions(request)).catch(explainOlderLeader);
  if (plan.isCurrent) return { Changes: [], Unchanged: true };
  const restored = request.flag('keepProtections')
    ? withProtectionsOf(service.spec, plan.spec)
    : plan.spec;
  const spec = must(restored, 'a plan has a spec');
  const update = UpdateServiceRequest.create({
    serviceId: service.id,
    serviceVersion,
    spec: withRequestAuth(spec, request),
    restoredRevision: query.revision,
    mark: parseMark(request.header(markHeader)),
    isAutomatic: request.flag('keepProtections'),
  });
  const copy = request.flag('dryRun') ? await dryRunBackend(deps, request) : undefined;
  await (copy?.swarm.control() ?? control).updateService(update, callOptions(request));
  const warnings = lostProtectionWarnings(spec, service.spec);
  return {
    /** From the spec that the service had to the restored one. */
    Changes: changesJson(must(service.spec, 'a service has a spec'), spec, plan.networkNames),
    Warnings: warnings.length > 0 ? warnings : undefined,
  };
}

/** `Summary` is like `2 of 3 tasks running`. */
export async function explain({ control, request, service }: Call) {
  const { summary, problems } = await control
    .getServiceExplanation({ serviceId: service.id }, callOptions(request))
    .catch(explainOlderLeader);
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
    description: 'Restores an earlier revision of a service.',
  }),
  route('GET', '/shoal/v1/services/{id}/explain', onService(explain), {
    role: 'viewer',
    description: 'Explains why tasks of a service do not run.',
  }),
];
