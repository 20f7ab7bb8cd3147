/**
 * The calls of the control API that a restricted swarm answers: a rehearsal, or a swarm whose rebuild
 * has not finished. It refuses every write that is not listed as inward, also one that is added later.
 */
import { isRehearsal, isRestricted } from '#model/rebuild/record';
import { rehearsalRefusal, unfinishedRefusal } from '#model/rebuild/refusal';
import type { ResourceLookup } from '#model/stored/stored-kind';

/** These change only the swarm, although some read a registry, a target or an issuer of logins. */
export const inwardCalls: ReadonlySet<string> = new Set([
  ...['updateNode', 'removeNode', 'updateCluster', 'advanceRebuild', 'recordAudit'],
  ...['createUser', 'renewUser', 'updateUser', 'removeUser', 'createRule'],
  ...['finishLogin', 'endSession', 'rotateUserAuthority'],
  ...['removeTask', 'createOneOffTask', 'endOneOffTasks'],
  ...['openDeployment', 'updateDeployment', 'cancelDeployment', 'appendDeploymentLog'],
  ...['beginDeployment', 'reportDeployment', 'unfollowStack'],
  ...['createService', 'updateService', 'removeService', 'renewServiceLogin', 'switchOver'],
  ...['rebalanceService', 'checkSignatures', 'moveRoutes', 'renewRouteAuthority'],
  ...['createNetwork', 'removeNetwork', 'muteAlerts', 'addLogErasure'],
  ...['createSecret', 'updateSecret', 'removeSecret'],
  ...['createConfig', 'updateConfig', 'removeConfig'],
  ...['moveVolume', 'useVolume', 'abandonVolume', 'acceptDiscards'],
  ...['restoreBackup', 'restoreBackupCopy', 'cancelVolumeOperation'],
  ...['updateBackupTarget', 'removeBackupTarget', 'advanceStackCopy'],
]);

const takeOver = 'take a Docker Swarm over';
const changeResource = 'change a custom resource';
const changeVolume = 'change a cluster volume';

/** Each text completes "cannot". */
export const outwardCalls: Readonly<Record<string, string>> = {
  runBackup: 'make a backup',
  createBackupTarget: 'create a backup target',
  checkBackupTarget: 'check or repair a backup target',
  copyStack: 'copy a stack',
  testAlerts: 'send an alert',
  followStack: 'follow a repository',
  syncStack: 'sync a stack with its repository',
  saveTakeover: takeOver,
  saveTakeoverGroup: takeOver,
  removeTakeoverGroup: takeOver,
  syncTakeover: takeOver,
  createExtension: changeResource,
  removeExtension: changeResource,
  createResource: changeResource,
  updateResource: changeResource,
  removeResource: changeResource,
  createVolume: changeVolume,
  updateVolume: changeVolume,
  removeVolume: changeVolume,
};

/** Call it before each write. Throws `failed_precondition`. */
export function refuseOutwardCall(view: ResourceLookup, call: string): void {
  if (inwardCalls.has(call) || !isRestricted(view)) return;
  const what = outwardCalls[call] ?? `call ${call}`;
  throw isRehearsal(view) ? rehearsalRefusal(what) : unfinishedRefusal(what);
}
