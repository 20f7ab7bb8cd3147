/** Revisions and explanations as the API shows them. */

import { rfc3339 } from '#model/base/time';
import { updateStateText } from '#model/events/state-texts';
import { isBuilt } from '#model/images/built';
import {
  ServiceRevisionCause as Cause,
  type DeploymentMark,
  ServiceRevisionOutcome as Outcome,
  type ReleaseStatus,
  type ServiceProblem,
  type ServiceRevision,
  type ServiceSpec,
} from '#proto/gen/swarm';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { type FieldChangeJson, serviceChanges } from '#services/shared/service-spec/changes';
import { ifSet } from './meta.ts';
import { releaseStateTexts, verdictJson } from './release.ts';
import { serviceSpec } from './spec/service-spec.ts';

const causeTexts = {
  [Cause.CREATE]: 'create',
  [Cause.UPDATE]: 'update',
  [Cause.SCALE]: 'scale',
  [Cause.ROLLBACK]: 'rollback',
  [Cause.AUTO_ROLLBACK]: 'auto-rollback',
} as const satisfies Record<Cause, string>;

const outcomeTexts = {
  [Outcome.UNJUDGED]: undefined,
  [Outcome.WORKED]: 'worked',
  [Outcome.FAILED]: 'failed',
  [Outcome.ABORTED]: 'aborted',
  [Outcome.UNFINISHED]: 'unfinished',
  [Outcome.OPEN]: 'open',
} as const satisfies Record<Outcome, string | undefined>;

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

/** How far a rollout came; `failed` if it was rolled back. Undefined if it replaced no tasks. */
function rolloutState({ rollout, hasFailed }: ServiceRevision, isCurrent: boolean) {
  if (rollout === undefined) return undefined;
  if (hasFailed) return 'failed';
  const state = updateStateText(rollout);
  if (state.endsWith('completed')) return 'completed';
  if (state.endsWith('paused')) return 'paused';
  return isCurrent ? 'updating' : 'superseded';
}

function releaseSummaryJson({ state, step, message, verdict }: ReleaseStatus) {
  return {
    State: releaseStateTexts[state] ?? 'holding',
    /** The last step that it has reached, counted from 1. */
    Step: step + 1,
    ...ifSet('Message', message),
    ...ifSet('Verdict', verdict && verdictJson(verdict)),
  };
}

function markJson({ number, restored, removed }: DeploymentMark) {
  return { Number: number, ...ifSet('Restored', restored), Removed: removed };
}

/** `all` is the whole history with its outcomes, oldest first. */
export function revisionJson(revision: ServiceRevision, all: readonly ServiceRevision[]) {
  const { createdAt, actor, restored } = revision;
  const isCurrent = revision === all.at(-1);
  const State = rolloutState(revision, isCurrent);
  const Image = revision.spec?.task?.container?.image ?? '';
  const outcome = outcomeTexts[revision.outcome];
  const hasStopped = State === 'failed' || State === 'paused';
  return {
    /** Counts from 1 in each service. */
    Revision: revision.number,
    Current: isCurrent,
    // Time and actor are absent if a version without history made the change.
    ...(createdAt === undefined ? {} : { CreatedAt: rfc3339(createdAt) }),
    ...ifSet('Actor', actor),
    Cause: causeTexts[revision.cause] ?? 'update',
    // The revision that a rollback restored.
    ...ifSet('Restored', restored),
    ...(State && ({ State } as const)),
    // A rollback restores only one that has `worked`, unless the user names it.
    ...(outcome && ({ Outcome: outcome } as const)),
    ...(hasStopped && { Message: revision.rollout?.message ?? '' }),
    // The release that the revision started.
    ...ifSet('Release', revision.release && releaseSummaryJson(revision.release)),
    // The run of `shoal stack deploy` or `rollback` that made the revision.
    ...ifSet('Deployment', revision.mark && markJson(revision.mark)),
    Image,
    // A deployment has built the image.
    ...ifSet('Built', isBuilt(revision.spec?.annotations, Image) || undefined),
    /** Null if the spec before it is not known. */
    Changes: changesOf(revision, all[all.indexOf(revision) - 1]),
  };
}

/** One reason, with all tasks that it keeps from running. `ServiceProblem` describes the fields. */
export function problemJson(problem: ServiceProblem) {
  return {
    /** Such as `placement`, `image`, `failing` or `update`. */
    Kind: problem.kind,
    /** False if it is expected to pass by itself, or is as the spec asks. */
    NeedsAction: problem.needsAction,
    Reason: problem.reason,
    TaskCount: problem.taskCount,
    /** The first 20. `Node` is a host name, or empty. */
    Tasks: problem.tasks.map(({ id, name, detail }) => ({ ID: id, Name: name, Node: detail })),
    Refusals: problem.refusals.map((refusal) => ({
      /** Such as `constraint`, `resources` or `availability`. A node can fail several. */
      Condition: refusal.condition,
      Reason: refusal.reason,
      NodeCount: refusal.nodeCount,
      OnlyCount: refusal.onlyCount,
      /** The first 20, beginning with those that fail the fewest conditions. */
      Nodes: refusal.nodes.map(({ id, name, detail }) => ({ ID: id, Name: name, Detail: detail })),
    })),
    Hints: problem.hints.map(({ text, command }) => ({ Text: text, Command: command })),
  };
}
