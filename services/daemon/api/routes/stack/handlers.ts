/** The history of a stack, the plans of a rollback and of a service's update, and the rollback. */

import { createHash } from 'node:crypto';
import { ShoalError } from '#lib/errors';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { RollbackPlanJson, StackHistoryJson } from '#services/shared/api-types/stacks';
import { path } from '#services/shared/client/api';
import type { DeployContext, Step } from '#services/workflows/deploy/context';
import { withKeys } from '#services/workflows/deploy/gate';
import { nextNumber, usualTarget } from '#services/workflows/deploy/history/deployments';
import { Journal } from '#services/workflows/deploy/history/journal';
import { pastJson } from '#services/workflows/deploy/history/json';
import { type Past, readPast, wholeHistory } from '#services/workflows/deploy/history/past';
import { prepare, returnStack } from '#services/workflows/deploy/history/rollback';
import { findTarget, planRollback } from '#services/workflows/deploy/history/rollback-plan';
import type { RollbackFlags } from '#services/workflows/deploy/history/rollback-steps';
import { planService } from '#services/workflows/deploy/plan/single-service';
import { specJson } from '../../convert/history.ts';
import type { Answer } from '../../http/answer.ts';
import { HttpError } from '../../http/http-error.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readServiceSpec } from '../cluster/service-spec.ts';
import type { RouteDeps } from '../deps.ts';
import { answerWith } from './run.ts';

async function pastOf(context: DeployContext, request: ApiRequest): Promise<Past> {
  const past = await readPast(context.client(), request.param('name'));
  if (past.services.length + past.deployments.length + past.unnumbered.length > 0) return past;
  throw new ShoalError('not_found', `nothing found in stack: ${request.param('name')}`);
}

function flagsOf(request: ApiRequest): RollbackFlags {
  const to = request.integer('to');
  return {
    ...(to !== undefined && { to: String(to) }),
    prune: request.flag('prune'),
    runJobs: request.flag('runJobs'),
    skipRemoved: request.flag('skipRemoved'),
    replaceMissing: request.flag('replaceMissing'),
  };
}

interface Planned {
  readonly shown: RollbackPlanJson;
  /** The keys of its findings. A client that sends the plan's id agrees to them. */
  readonly accepted: readonly string[];
}

async function planOf(context: DeployContext, request: ApiRequest, past: Past): Promise<Planned> {
  // Without a record, there is no lease and no place for the result.
  if (past.records === undefined) {
    const advice = 'upgrade all managers, or use "shoal stack rollback"';
    throw new ShoalError('unimplemented', `the leader keeps no records of deployments: ${advice}`);
  }
  const stack = request.param('name');
  const flags = { ...flagsOf(request), dryRun: true };
  const target = findTarget(stack, past, flags.to);
  const plan = await planRollback(context.client(), past, target, flags);
  const Steps: Step[] = [];
  const Warnings: string[] = [];
  const note = (text: string): void => void Warnings.push(text.trim());
  const onStep = (step: Step): void => void Steps.push(step);
  const { findings } = await prepare({ ...context, note, print: note, onStep }, stack, past, {
    plan,
    flags,
  });
  const shown = { Steps, Warnings, Notes: plan.notes };
  const facts = JSON.stringify([nextNumber(past.deployments), target.number, shown]);
  const ID = createHash('sha256').update(facts).digest('hex');
  return { shown: { ID, ...shown }, accepted: withKeys(findings).map(({ key }) => key) };
}

export function history(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return answerWith(deps, request, async (context): Promise<StackHistoryJson> => {
    const past = await pastOf(context, request);
    const listed = request.flag('all') ? wholeHistory(past) : past.deployments;
    return {
      Deployments: listed.map(pastJson),
      RollbackTarget: usualTarget(past.deployments, past.services),
    };
  });
}

export function plan(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  return answerWith(deps, request, async (context) => {
    const { shown } = await planOf(context, request, await pastOf(context, request));
    return shown;
  });
}

export async function servicePlan(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const spec = specJson(await readServiceSpec(deps, deps.backend.swarm.control(), request));
  return answerWith(deps, request, async ({ client }) => {
    const service = await client().get<ServiceJson>(path`/services/${request.param('id')}`);
    return { Findings: await planService(client(), service, spec as ServiceSpecJson) };
  });
}

/** The leader refuses it if another deployment begins after `past` was read. */
export function rollBack(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const stack = request.param('name');
  if (request.text('plan') === '') {
    throw new HttpError(400, `send the ID of POST ${request.path}/plan as ?plan=`);
  }
  return answerWith(deps, request, async (context) => {
    const past = await pastOf(context, request);
    const { shown, accepted } = await planOf(context, request, past);
    if (shown.ID !== request.text('plan')) {
      throw new HttpError(409, `stack ${stack} has changed since the plan: check the new plan`);
    }
    if (shown.Steps.length === 0) return {};
    const flags = { ...flagsOf(request), accepted };
    const journal = new Journal({ stack }, { client: context.client, clock: deps.clock });
    await journal.keep(() => returnStack(journal.attach(context), stack, past, flags));
    return {};
  });
}
