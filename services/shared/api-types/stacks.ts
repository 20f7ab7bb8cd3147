/** The JSON of the history and the rollback of a stack. */
import type { DeploymentJson } from './deployments.ts';
import type { FieldChangeJson, RevisionJson } from './history.ts';

type Recorded = Pick<
  DeploymentJson,
  | 'ID'
  | 'State'
  | 'Phase'
  | 'Ending'
  | 'EndedAt'
  | 'Commit'
  | 'Author'
  | 'Message'
  | 'Error'
  | 'Warnings'
  | 'Changes'
>;

/** The deployments of Docker's client and of older versions have no record. */
export interface PastDeploymentJson extends Partial<Recorded> {
  readonly Deployment: number | undefined;
  readonly CreatedAt: string | undefined;
  readonly Actor: string | undefined;
  readonly Cause: 'deploy' | 'rollback' | 'other';
  readonly Restored: number | undefined;
  readonly Services: readonly (Omit<RevisionJson, 'Deployment'> & { readonly Name: string })[];
  readonly Removed: readonly string[];
}

export interface StackHistoryJson {
  /** Oldest first. */
  readonly Deployments: readonly PastDeploymentJson[];
  /** Where `stack rollback` goes without `--to`. */
  readonly RollbackTarget: number | undefined;
}

export interface RollbackPlanJson {
  /** Changes with the plan, and with each deployment of the stack. */
  readonly ID: string;
  readonly Steps: readonly {
    readonly Action: string;
    readonly Kind: string;
    readonly Name: string;
    readonly Changes?: readonly FieldChangeJson[];
  }[];
  readonly Warnings: readonly string[];
  /** What does not return, and why. */
  readonly Notes: readonly string[];
}
