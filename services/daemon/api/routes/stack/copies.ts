/** `/shoal/v1/stacks/{name}/copy`: makes, finishes and removes a copy of a stack. */

import { isShoalError, ShoalError } from '#lib/errors';
import { withoutStorageDetail } from '#lib/restic/problems';
import { parseDurationMs, plainDuration } from '#lib/text/duration';
import { printable } from '#lib/text/printable';
import {
  AdvanceStackCopyRequest,
  CopyStackRequest,
  type StackCopyStatus,
  AdvanceStackCopyRequestStep as Step,
} from '#proto/gen/swarm';
import { shownCopy } from '../../access/confine/copies.ts';
import { invalidJson } from '../../convert/codec.ts';
import { copyJson } from '../../convert/copies.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { callOptions } from '../cluster/control.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { readFields, repositoryCallOptions } from '../volume-operations/calls.ts';

const steps: ReadonlyMap<string, Step> = new Map([
  ['load', Step.LOAD],
  ['loaded', Step.LOADED],
  ['finish', Step.FINISH],
]);

/** 0 for the default. */
function lifetimeMsOf(text: string): number {
  if (text === '') return 0;
  try {
    const ms = parseDurationMs(plainDuration(text));
    if (ms >= 1_000) return Math.min(Math.round(ms), Number.MAX_SAFE_INTEGER);
  } catch {
    // The refusal below has better examples.
  }
  const message = `invalid expiry ${JSON.stringify(printable(text, 40))}: write a duration such as 90m, 12h or 3d`;
  throw new ShoalError('invalid_argument', message);
}

async function list({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const query = { stack: request.text('stack') };
  const { copies } = await backend.swarm.control().listStackCopies(query, callOptions(request));
  return json(copies.map(copyJson));
}

/** The error of a restore may say where its target is. */
function answer({ confinement }: RouteDeps, status: StackCopyStatus): Answer {
  return json(copyJson(confinement === undefined ? status : shownCopy(status)));
}

async function create(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, confinement } = deps;
  const body = await readFields(request, ['Source', 'Expires', 'AllowEmpty', 'DryRun']);
  const query = CopyStackRequest.create({
    stack: request.param('name'),
    source: body.text('Source'),
    lifetimeMs: lifetimeMsOf(body.text('Expires')),
    allowsEmpty: body.flag('AllowEmpty'),
    isDryRun: body.flag('DryRun'),
  });
  const control = backend.swarm.control();
  try {
    return answer(deps, await control.copyStack(query, repositoryCallOptions(request)));
  } catch (error) {
    if (confinement === undefined || !isShoalError(error)) throw error;
    // Only admins see where a target is.
    throw new ShoalError(error.code, withoutStorageDetail(error.message), {
      details: error.details,
    });
  }
}

async function send(
  deps: RouteDeps,
  request: ApiRequest,
  fields: Partial<AdvanceStackCopyRequest>,
): Promise<Answer> {
  const query = AdvanceStackCopyRequest.create({ stack: request.param('name'), ...fields });
  const control = deps.backend.swarm.control();
  return answer(deps, await control.advanceStackCopy(query, callOptions(request)));
}

async function advance(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const body = await readFields(request, ['ID', 'Step', 'Name', 'ExecID', 'FormerExecID']);
  const step = steps.get(body.text('Step'));
  if (step === undefined) throw invalidJson('Step', `want ${[...steps.keys()].join(', ')}`);
  return send(deps, request, {
    ...{ step, id: body.text('ID'), name: body.text('Name') },
    ...{ execId: body.text('ExecID'), formerExecId: body.text('FormerExecID') },
  });
}

function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return send(deps, request, { step: Step.REMOVE, id: request.text('id') });
}

export const copyRoutes: Routes = [
  route('GET', '/shoal/v1/copies', list, {
    role: 'viewer',
    description: 'Lists the copies of stacks, or the one that is named `stack`.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/copy', create, {
    role: 'operator',
    description:
      'Makes this stack as a copy of `Source`, and begins its restores. Takes `Expires`, `AllowEmpty` and `DryRun`. An operator needs the share `copy-of:SOURCE`.',
  }),
  route('POST', '/shoal/v1/stacks/{name}/copy/steps', advance, {
    role: 'operator',
    description: 'Notes the load of a dump, or that the services run, as `shoal stack copy` does.',
  }),
  route('DELETE', '/shoal/v1/stacks/{name}/copy', remove, {
    role: 'operator',
    description: 'Begins to remove a copy with its volumes. With `id`, a later copy is left alone.',
  }),
];
