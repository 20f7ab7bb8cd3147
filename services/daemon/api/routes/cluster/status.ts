/** `/shoal/v1/status`: the problems of the swarm, advice, and how much runs. */
import { isShoalError, ShoalError } from '#lib/errors';
import { openProblems } from '#model/problems/open';
import { GetStatusResponse, Problem, ProblemSeverity } from '#proto/gen/swarm';
import { forecastsFor, ownProblems } from '../../access/confine/problems.ts';
import { forecastJson, statusJson } from '../../convert/problem.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { controlDeadlineMs } from '../../limits.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { localView } from './control.ts';

/** The reason says what to do. The other problems are the last that this manager has heard of. */
function withoutLeader({ backend, user }: RouteDeps, reason: string): GetStatusResponse {
  const view = localView(backend.swarm);
  const last = view === undefined ? [] : openProblems(view);
  const noLeader = Problem.create({
    ...{ id: 'leader', kind: 'no-leader', severity: ProblemSeverity.CRITICAL },
    ...{ objectType: 'swarm', cause: reason },
  });
  const seen = user === undefined || user.role === 'admin' ? last : ownProblems(user, last);
  return GetStatusResponse.create({ problems: [noLeader, ...seen] });
}

/** Keeps what belongs to the stack, and what its problems follow from. */
function ofStack(status: GetStatusResponse, name: string): GetStatusResponse {
  const isOwn = ({ stack, kind }: Problem): boolean => stack === name || kind === 'no-leader';
  const roots = new Set(status.problems.filter(isOwn).map(({ rootId }) => rootId));
  const stacks = status.stacks.filter((stack) => stack.name === name);
  if (stacks.length === 0 && status.nodes > 0) {
    throw new ShoalError('not_found', `nothing found in stack: ${name}`);
  }
  // Whoever asks about a copy wants its problems to count.
  const problems = status.problems
    .filter((one) => isOwn(one) || roots.has(one.id))
    .map((one) => ({ ...one, isOfCopy: false }));
  return { ...status, problems, advice: status.advice.filter(isOwn), stacks };
}

async function status(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const only = request.text('only');
  if (only !== '' && only !== 'problems') {
    throw new ShoalError('invalid_argument', 'invalid parameter only: want "problems"');
  }
  const control = deps.backend.swarm.control();
  // An outdated copy could say that all is well, so `stale` does not count here.
  const options = { signal: request.signal, deadlineMs: controlDeadlineMs };
  const whole = await control
    .getStatus({ onlyProblems: only !== '' }, options)
    .catch((error: unknown) => {
      const isLeaderless = isShoalError(error, 'unavailable') || isShoalError(error, 'unknown');
      if (isLeaderless) return withoutLeader(deps, error.message);
      throw error;
    });
  const stack = request.text('stack');
  return json(statusJson(stack === '' ? whole : ofStack(whole, stack)));
}

async function without({ backend }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const [node, stack] = [request.param('node'), request.text('stack')];
  const control = backend.swarm.control();
  const options = { signal: request.signal, deadlineMs: controlDeadlineMs };
  const { forecasts } = await control.getForecast({ node: node === 'any' ? '' : node }, options);
  if (stack === '') return json(forecastJson(forecasts));
  // A mistyped stack has nothing that could stop, and must not pass.
  ofStack(await control.getStatus({ onlyProblems: false }, options), stack);
  return json(forecastJson(forecastsFor(forecasts, (name) => name === stack)));
}

export const statusRoutes: Routes = [
  route('GET', '/shoal/v1/status', status, {
    role: 'viewer',
    description: 'Lists the problems of the swarm or of one `stack`, with advice and counts.',
  }),
  route('GET', '/shoal/v1/status/without/{node}', without, {
    role: 'viewer',
    description:
      'Says what the loss of the node, or of `any`, would cost the swarm or one `stack`.',
  }),
];
