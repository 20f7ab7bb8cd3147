/**
 * Finds where a rule for pipelines admits more than it seems to. Such a rule is not refused: a
 * private issuer may have claims that are not known here.
 */
import type { Trust } from '#proto/gen/swarm';
import { splitClaim } from './trust.ts';

export interface Gap {
  readonly code: 'any-repository' | 'any-event' | 'branch-or-tag';
  /** Completes "rule R". */
  readonly cause: string;
  readonly remedy: string;
  /** The argument of `--claim-add` that closes it. */
  readonly claim: string;
}

/** Without `job_workflow_ref`: any repository can call a public workflow. */
const githubOwners = [
  'repository_id',
  'repository',
  'repository_owner_id',
  'repository_owner',
  'enterprise_id',
  'enterprise',
];
const gitlabOwners = ['project_id', 'project_path', 'namespace_id', 'namespace_path'];
/** Another customer of the issuer cannot get a token with the same value in one of these. */
const owners = [
  'sub',
  'email',
  'workflow_ref',
  ...githubOwners,
  ...gitlabOwners,
  // Bitbucket
  'repositoryUuid',
  'workspaceUuid',
  // Buildkite
  'organization_id',
  'organization_slug',
  // CircleCI
  'oidc.circleci.com/project-id',
];

/** The widest gap, if there is one. */
export function gapOf(trust: Pick<Trust, 'isPipeline' | 'claims'>): Gap | undefined {
  if (!trust.isPipeline) return undefined;
  const names = trust.claims.map((claim) => splitClaim(claim).name);
  const hasAny = (...wanted: readonly string[]): boolean =>
    wanted.some((name) => names.includes(name));
  if (!hasAny(...owners)) {
    return {
      code: 'any-repository',
      cause: "names no repository or owner, so anybody's pipeline at its issuer may log in",
      remedy: 'Require repository_id at GitHub, project_id at GitLab, or sub elsewhere',
      claim: 'NAME=VALUE',
    };
  }
  if (hasAny('sub')) return undefined;
  if (hasAny(...githubOwners) && !hasAny('event_name', 'environment', 'workflow_ref')) {
    return {
      code: 'any-event',
      cause: 'names no event, so it admits the jobs of pull_request_target, which forks can start',
      remedy: 'Require the event that deploys',
      claim: 'event_name=push',
    };
  }
  const excludesTags =
    hasAny('ref_path', 'ref_type') || trust.claims.includes('ref_protected=true');
  if (hasAny(...gitlabOwners) && hasAny('ref') && !excludesTags) {
    return {
      code: 'branch-or-tag',
      cause: 'compares ref, which is the same for a branch and a tag of that name',
      remedy: 'Require ref_protected=true, and the full name',
      claim: 'ref_path=refs/heads/BRANCH',
    };
  }
  return undefined;
}
