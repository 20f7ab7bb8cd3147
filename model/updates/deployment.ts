/** The rules for records of deployments that managers and clients share. */
import { ShoalError } from '#lib/errors';

/** By the number of `Deployment.State`. */
export const deploymentStates = [
  'running',
  'succeeded',
  'failed',
  'detached',
  'interrupted',
] as const;

/** By the number of `Deployment.Phase`. */
export const deploymentPhases = [
  'rollout',
  'waiting',
  'fetching',
  'planning',
  'building',
  'awaiting-image',
] as const;

/** A deployment whose client has been silent for this long no longer keeps the next one waiting. */
export const leaseMs = 15_000;
/** Every manager holds the records in memory. */
export const deploymentLimits = {
  messageChars: 500,
  commitChars: 80,
  changes: 50,
  builds: 100,
  /** The names of all variables travel in the URL of one request. */
  variableChars: 4_000,
} as const;

/** A log keeps its beginning and its end. Together they fit into one message to a node. */
export const logLimits = { headBytes: 250_000, tailBytes: 750_000, pieceChars: 64_000 } as const;

/** Begins the key of a warning that each later plan has again, so that its acceptance lasts. */
export const lastingPrefix = 'lasting/';

export interface VersionName {
  readonly commit?: string | undefined;
  readonly message?: string | undefined;
}

/** Throws `invalid_argument`. */
export function checkVersionName(name: VersionName): void {
  for (const field of ['commit', 'message'] as const) {
    const [length, max] = [name[field]?.length ?? 0, deploymentLimits[`${field}Chars`]];
    if (length <= max) continue;
    const problem = `the ${field} of the deployment has ${length} characters: shorten it to ${max}`;
    throw new ShoalError('invalid_argument', problem);
  }
}
