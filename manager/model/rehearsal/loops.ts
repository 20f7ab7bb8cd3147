/** The loops of the leader, and when each may start in a swarm that is rebuilt or rehearsed. */

/**
 * - `always`: it talks only to the swarm's own nodes, and at most reads a registry or a target.
 * - `with tasks`: it waits until the volumes are back.
 * - `outward`: it acts on other systems, or starts work by the clock. It waits for the end of a
 *   rebuild, and never starts in a rehearsal.
 */
export type LoopStart = 'always' | 'with tasks' | 'outward';

/** The leader starts only loops that have a row here. */
export const loopStarts = {
  dispatcher: 'always',
  networkTables: 'always',
  defaultEncryption: 'always',
  attachments: 'always',
  listeners: 'always',
  logBroker: 'always',
  edge: 'always',
  protections: 'always',
  fitness: 'always',
  orchestrator: 'always',
  allocator: 'always',
  scheduler: 'with tasks',
  imageTags: 'always',
  spareImages: 'always',
  rebalancer: 'always',
  roleRecorder: 'always',
  roleManager: 'always',
  rootRotation: 'always',
  unseenNodes: 'always',
  certificates: 'always',
  history: 'always',
  takeoverGroups: 'always',
  volumeOperations: 'always',
  volumeChores: 'always',
  drainer: 'always',
  copies: 'always',
  problems: 'always',
  deploymentLogs: 'always',
  schedules: 'outward',
  autoscaler: 'outward',
  releaseJudge: 'outward',
  followedTags: 'outward',
  addressJob: 'outward',
  acmeOrders: 'outward',
  backups: 'outward',
  alerts: 'outward',
  git: 'outward',
  drills: 'outward',
} as const satisfies Record<string, LoopStart>;

export type LoopName = keyof typeof loopStarts;
