/** The JSON of the routes `history`, `rollback` and `explain` below `/shoal/v1/services/{id}`. */
import type { ServiceSpecJson } from './specs.ts';

/** One field in which two specs differ. */
export interface FieldChangeJson {
  /** A path such as `Image`, `Env.DEBUG` or `Resources.Limits.MemoryBytes`. */
  readonly Field: string;
  readonly Kind: 'added' | 'removed' | 'changed';
  /** Both values are absent for environment variables and the data of secrets and configs. */
  readonly Old?: string;
  readonly New?: string;
}

export interface RevisionJson {
  /** Counts from 1 in each service. */
  readonly Revision: number;
  readonly Current: boolean;
  /** Time and actor are absent if a version without history made the change. */
  readonly CreatedAt?: string;
  readonly Actor?: string;
  readonly Cause: 'create' | 'update' | 'scale' | 'rollback' | 'auto-rollback';
  /** The revision that a rollback restored. */
  readonly Restored?: number;
  /** How far its rollout came; `failed` if it was rolled back. Absent if it replaced no tasks. */
  readonly State?: 'updating' | 'completed' | 'paused' | 'failed' | 'superseded';
  /** Why the rollout paused or failed. */
  readonly Message?: string;
  readonly Image: string;
  /** Null if the spec before it is not known. */
  readonly Changes: readonly FieldChangeJson[] | null;
  /** Only when a single revision is requested. */
  readonly Spec?: ServiceSpecJson;
}

export interface RollbackJson {
  /** From the spec that the service had to the restored one. */
  readonly Changes: readonly FieldChangeJson[];
  /** The service had that spec already, and was not updated. */
  readonly Unchanged?: true;
}

/** A condition of the scheduler and the nodes that fail it. A node can fail several. */
export interface RefusalJson {
  /** Such as `constraint`, `resources` or `availability`. */
  readonly Condition: string;
  readonly Reason: string;
  readonly NodeCount: number;
  /** The number of nodes that fail no other condition. */
  readonly OnlyCount: number;
  /** The first 20, beginning with those that fail the fewest conditions. */
  readonly Nodes: readonly {
    readonly ID: string;
    readonly Name: string;
    /** What the node has instead; may be empty. */
    readonly Detail: string;
  }[];
}

/** One reason, with all tasks that it keeps from running. */
export interface ProblemJson {
  /** Such as `placement`, `image`, `failing` or `update`. */
  readonly Kind: string;
  /** False if it is expected to pass by itself, or is as the spec asks. */
  readonly NeedsAction: boolean;
  readonly Reason: string;
  readonly TaskCount: number;
  /** The first 20. `Node` is a host name, or empty. */
  readonly Tasks: readonly { readonly ID: string; readonly Name: string; readonly Node: string }[];
  readonly Refusals: readonly RefusalJson[];
  /** What would help. `Command` may be empty. */
  readonly Hints: readonly { readonly Text: string; readonly Command: string }[];
}

export interface ExplanationJson {
  readonly ID: string;
  readonly Name: string;
  /** Such as `2 of 3 tasks running`. */
  readonly Summary: string;
  readonly Problems: readonly ProblemJson[];
}
