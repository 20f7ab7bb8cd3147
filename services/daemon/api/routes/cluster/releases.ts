/**
 * `promote` and `abort` below `/shoal/v1/services/{id}`. Both are updates of the service, as those
 * of Docker's clients are, so the same rights apply. The parameters `revision` and `step` name what
 * the caller has seen, so that a repeated or late request does not act on something else.
 */

import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { lostProtectionWarnings } from '#model/edge/named-routes';
import { openRelease } from '#model/release/release';
import { settings } from '#model/settings/table';
import {
  type ReleaseStatus,
  UpdateServiceRequestRollback as Rollback,
  type Service,
  ReleaseStatusState as State,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import { releaseWithTokenJson } from '../../convert/release.ts';
import { json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Handler } from '../../http/router.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions } from './control.ts';
import { resolveService } from './resolve.ts';

type Change = (service: Service, release: ReleaseStatus) => Partial<UpdateServiceRequest>;

function nameOf({ id, spec }: Service): string {
  return spec?.annotations?.name ?? id;
}

function numberParam(request: ApiRequest, name: string): number | undefined {
  const text = request.text(name);
  if (text === '') return undefined;
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  const message = `invalid ${name} ${JSON.stringify(text)}: want a whole number from 1`;
  throw new ShoalError('invalid_argument', message);
}

function whyNone(service: Service, verb: string): string {
  const { release } = service;
  const rollback = `"shoal service rollback ${nameOf(service)}" undoes the last update`;
  if (release?.state === State.ABORTED) return `that of revision ${release.revision} was aborted`;
  if (verb === 'abort') return rollback;
  if (release === undefined) return '"shoal service update --release STEPS" starts one';
  return `that of revision ${release.revision} has completed`;
}

/** Returns the release under way. Throws if there is none, or not the one that the request names. */
function expectedRelease(service: Service, request: ApiRequest, verb: string): ReleaseStatus {
  const [revision, step] = [numberParam(request, 'revision'), numberParam(request, 'step')];
  const release = openRelease(service);
  const name = nameOf(service);
  if (release === undefined) {
    const message = `service ${name} has no release to ${verb}: ${whyNone(service, verb)}`;
    throw new ShoalError('failed_precondition', message);
  }
  const refuse = (reason: string): never => {
    const advice = `"shoal service inspect --pretty ${name}" shows it`;
    throw new ShoalError(
      'failed_precondition',
      `the release of service ${name} ${reason}: ${advice}`,
    );
  };
  if (revision !== undefined && revision !== release.revision) {
    refuse(`is that of revision ${release.revision}, not ${revision}`);
  }
  if (step !== undefined && release.state !== State.HOLDING) refuse('has passed all of its steps');
  if (step !== undefined && step !== release.step + 1) {
    refuse(`is at step ${release.step + 1}, not ${step}`);
  }
  return release;
}

const promote: Change = (service, release) => {
  const spec = must(service.spec, 'a service has a spec');
  const annotations = must(spec.annotations, 'a service has a name');
  const labels = { ...annotations.labels, [settings.releasePromote.name]: `${release.revision}` };
  return { spec: { ...spec, annotations: { ...annotations, labels } } };
};

const abort: Change = ({ spec }) => ({ spec, rollback: Rollback.PREVIOUS });

/** Answers with the status of the release after the change. */
function onRelease(verb: string, change: Change): Handler<RouteDeps> {
  return async ({ backend }, request) => {
    const control = backend.swarm.control();
    const before = await resolveService(control, request, request.param('id'));
    const update = UpdateServiceRequest.create({
      serviceId: before.id,
      serviceVersion: before.meta?.version,
      ...change(before, expectedRelease(before, request, verb)),
    });
    const { service } = await control.updateService(update, callOptions(request));
    const warnings = lostProtectionWarnings(service?.spec, before.spec);
    return json({
      ...releaseWithTokenJson(must(service, 'control returns the service')),
      ...(warnings.length > 0 && { Warnings: warnings }),
    });
  };
}

export const releaseRoutes: Routes = [
  route('POST', '/shoal/v1/services/{id}/promote', onRelease('promote', promote), {
    role: 'operator',
    description: 'Ends the current step of a release.',
  }),
  route('POST', '/shoal/v1/services/{id}/abort', onRelease('abort', abort), {
    role: 'operator',
    description: 'Aborts a release and restores the stable spec.',
  }),
];
