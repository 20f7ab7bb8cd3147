/** Revisions and explanations as the API shows them. */

import {
  ServiceRevisionCause as Cause,
  type ServiceProblem,
  type ServiceRevision,
  type ServiceSpec,
} from '#proto/gen/swarm';
import { rfc3339 } from '#proto/model/time';
import type { FieldChangeJson, ProblemJson, RevisionJson } from '#services/api-types/history';
import type { ServiceSpecJson } from '#services/api-types/specs';
import { serviceChanges } from '#services/service-spec/changes';
import { updateStateText } from '../../convert/service.ts';
import { serviceSpec } from '../../convert/spec/service-spec.ts';

const causeTexts: Readonly<Record<Cause, RevisionJson['Cause']>> = {
  [Cause.CREATE]: 'create',
  [Cause.UPDATE]: 'update',
  [Cause.SCALE]: 'scale',
  [Cause.ROLLBACK]: 'rollback',
  [Cause.AUTO_ROLLBACK]: 'auto-rollback',
};

export function specJson(spec: ServiceSpec): ServiceSpecJson {
  return serviceSpec.encode(spec) as ServiceSpecJson;
}

export function changesJson(
  before: ServiceSpec,
  after: ServiceSpec,
  networkNames: Readonly<Record<string, string>>,
): FieldChangeJson[] {
  return serviceChanges(specJson(before), specJson(after), new Map(Object.entries(networkNames)));
}

/** Between two kept revisions only scalings can be missing, and each knows the replicas before it. */
function changesOf(revision: ServiceRevision, before?: ServiceRevision): FieldChangeJson[] | null {
  const { cause, spec, previousReplicas } = revision;
  if (cause === Cause.CREATE) return [];
  const base = cause === Cause.SCALE ? spec : before?.spec;
  if (spec === undefined || base === undefined) return null;
  const names = { ...before?.networkNames, ...revision.networkNames };
  return changesJson({ ...base, replicated: previousReplicas ?? base.replicated }, spec, names);
}

function rolloutJson(
  { rollout, hasFailed }: ServiceRevision,
  isCurrent: boolean,
): Pick<RevisionJson, 'State' | 'Message'> {
  if (rollout === undefined) return {};
  const state = hasFailed ? 'failed' : updateStateText(rollout);
  if (state.endsWith('completed')) return { State: 'completed' };
  if (hasFailed || state.endsWith('paused')) {
    return { State: hasFailed ? 'failed' : 'paused', Message: rollout.message };
  }
  return { State: isCurrent ? 'updating' : 'superseded' };
}

/** `all` is the whole history, oldest first. */
export function revisionJson(
  revision: ServiceRevision,
  all: readonly ServiceRevision[],
): RevisionJson {
  const { createdAt, actor, restored } = revision;
  const isCurrent = revision === all.at(-1);
  return {
    Revision: revision.number,
    Current: isCurrent,
    ...(createdAt === undefined ? {} : { CreatedAt: rfc3339(createdAt) }),
    ...(actor === '' ? {} : { Actor: actor }),
    Cause: causeTexts[revision.cause] ?? 'update',
    ...(restored === 0 ? {} : { Restored: restored }),
    ...rolloutJson(revision, isCurrent),
    Image: revision.spec?.task?.container?.image ?? '',
    Changes: changesOf(revision, all[all.indexOf(revision) - 1]),
  };
}

export function problemJson(problem: ServiceProblem): ProblemJson {
  return {
    Kind: problem.kind,
    NeedsAction: problem.needsAction,
    Reason: problem.reason,
    TaskCount: problem.taskCount,
    Tasks: problem.tasks.map(({ id, name, detail }) => ({ ID: id, Name: name, Node: detail })),
    Refusals: problem.refusals.map((refusal) => ({
      Condition: refusal.condition,
      Reason: refusal.reason,
      NodeCount: refusal.nodeCount,
      OnlyCount: refusal.onlyCount,
      Nodes: refusal.nodes.map(({ id, name, detail }) => ({ ID: id, Name: name, Detail: detail })),
    })),
    Hints: problem.hints.map(({ text, command }) => ({ Text: text, Command: command })),
  };
}
