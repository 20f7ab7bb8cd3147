/**
 * All `shoal.*` labels. Settings that Swarm lacks are labels, because Docker's clients drop unknown
 * fields when they update an object. Validation, flags, the rights of users and the manual follow
 * this table, so a new setting needs a row here and the code that acts on it.
 */

import { plainCronForm } from '#lib/cron/plain-form';
import { replicasMax } from '../base/limits.ts';
import { deviceKey } from '../kernel/devices.ts';
import { clusterSettings } from './cluster-rows.ts';
import { routeSettings } from './route-rows.ts';
import { type Carrier, rowsOf, type Setting } from './row.ts';
import { httpCheck, runtimeName, secretVariable } from './types/container.ts';
import { dependencies } from './types/dependencies.ts';
import { carriedVolume, mountedArchive } from './types/files.ts';
import { parseGpus } from './types/gpus.ts';
import { parseSteps, plainSteps, stepsSyntax } from './types/release-steps.ts';
import { defaultVolumeRetention, retention } from './types/retention.ts';
import * as values from './values.ts';

export { type Carrier, type Permission, permissions, type Setting } from './row.ts';

export type Labels = Readonly<Record<string, string>>;

export const hostNamespaces = ['pid', 'ipc', 'uts', 'cgroup'] as const;

const schedule = rowsOf('schedule', 'operator', 'service');
const autoscaling = rowsOf('autoscaling', 'operator', 'service');
const rebalancing = rowsOf('rebalancing', 'operator', 'service');
const startOrder = rowsOf('start order', 'operator', 'service');
const network = rowsOf('network', 'operator', 'service');
const releases = rowsOf('releases', 'operator', 'service');
const following = rowsOf('following', 'operator', 'service');
const volumes = rowsOf('volumes', 'operator', 'service', 'container');
const data = rowsOf('data', 'operator', 'service');
const drains = rowsOf('drains', 'operator', 'service', 'node');
const backups = rowsOf('backups', 'operator', 'mount');
const secrets = rowsOf('secrets', 'operator', 'container');
const files = rowsOf('files', 'operator', 'container');
const health = rowsOf('health', 'operator', 'container');
const primary = rowsOf('primary', 'operator', 'container');
const ready = rowsOf('ready', 'operator', 'container');
const updates = rowsOf('updates', 'operator', 'service');
// A runtime may hand out GPUs, and the node's default may be a sandbox.
const runtimes = rowsOf('runtime', 'admin', 'container');
const userns = rowsOf('user namespace', 'operator', 'container');
const hostAccess = rowsOf('host access', 'admin', 'container');
const images = rowsOf('images', 'admin', 'node');
const reboots = rowsOf('reboots', 'admin', 'node');
const lostState = rowsOf('lost state', 'admin', 'node');
const balancers = rowsOf('balancers', 'admin', 'node');
const versions = rowsOf('versions', 'shoal', 'secret', 'config');

const { count, duration, list, percentage, text, word } = values;
const delay = duration('0s', '24h');
const device = { syntax: '/PATH[:/PATH][:rwm] or a CDI name', parse: deviceKey };
const gpuRequest = { syntax: 'all, a number or device=ID,…', parse: parseGpus };
const steps = { syntax: stepsSyntax, parse: parseSteps, joiner: ',', plain: plainSteps };
const cron = { ...text('a cron expression'), plain: plainCronForm };

export const settings = {
  // `schedule/schedule.ts` parses these two together, which keeps the cron library out of `shoal`.
  schedule: schedule('shoal.schedule', cron, {
    flag: '--schedule <cron>',
    help: 'Run a job at these times ("0 3 * * *")',
  }),
  timezone: schedule('shoal.schedule.timezone', text('the name of a time zone'), {
    initial: 'UTC',
    needs: 'shoal.schedule',
    flag: '--schedule-timezone <string>',
    help: 'Time zone of the schedule (Europe/Berlin)',
  }),
  overlap: schedule('shoal.schedule.overlap', word('skip', 'queue', 'replace'), {
    initial: 'skip',
    needs: 'shoal.schedule',
    flag: '--schedule-overlap <string>',
    help: 'What to do if the previous run is still under way',
  }),
  // With less than a minute, a run would be skipped whenever the leader changes at its due time.
  deadline: schedule('shoal.schedule.deadline', duration('1m', '168h'), {
    initial: '10m',
    needs: 'shoal.schedule',
    flag: '--schedule-deadline <duration>',
    help: 'How late a run may begin',
  }),
  drill: schedule('shoal.drill', cron, {
    help: 'Run a job at these times in a copy of its stack, which has the newest backups ("@weekly")',
  }),

  scaleMin: autoscaling('shoal.scale.min', count(replicasMax), {
    initial: '1',
    flag: '--replicas-min <uint>',
    help: 'Fewest replicas when autoscaled',
  }),
  scaleMax: autoscaling('shoal.scale.max', count(replicasMax), {
    flag: '--replicas-max <uint>',
    help: 'Most replicas when autoscaled',
  }),
  // The maximum is 100 processors, or 100 times the reservation.
  scaleCpu: autoscaling('shoal.scale.cpu', percentage(10_000), {
    flag: '--scale-cpu <percent>',
    help: 'Target CPU use (70%) for autoscaling; 100% is the reservation, else the limit, else one CPU',
  }),
  scaleRequests: autoscaling('shoal.scale.requests', values.positiveNumber, {
    needs: 'shoal.route',
    flag: '--scale-requests <decimal>',
    help: 'Autoscale to this many requests per second for each replica',
  }),
  scaleQuery: autoscaling('shoal.scale.query', values.query, {
    flag: '--scale-query <promql>',
    help: 'Autoscale by this Prometheus query for the total load',
  }),
  scaleTarget: autoscaling('shoal.scale.target', values.positiveNumber, {
    needs: 'shoal.scale.query',
    flag: '--scale-target <decimal>',
    help: "The part of the query's value for one replica",
  }),
  scaleWarmup: autoscaling('shoal.scale.warmup', delay, {
    initial: '30s',
    flag: '--scale-warmup <duration>',
    help: 'How long to ignore the CPU use of a new task',
  }),
  scaleDownDelay: autoscaling('shoal.scale.down-delay', delay, {
    initial: '5m',
    flag: '--scale-down-delay <duration>',
    help: 'How long the load must be lower before replicas are removed',
  }),
  rebalance: rebalancing('shoal.rebalance', word('auto', 'manual'), {
    initial: 'manual',
    flag: '--rebalance <string>',
    help: 'When tasks move to emptier nodes',
  }),
  rebalanceDelay: rebalancing('shoal.rebalance.delay', delay, {
    initial: '1m',
    needs: 'shoal.rebalance=auto',
    flag: '--rebalance-delay <duration>',
    help: 'How long the service must be out of balance before tasks move',
  }),
  dependsOn: startOrder('shoal.depends-on', dependencies, {
    compose: ['depends_on'],
    help: 'Services that must run or have completed before this one starts',
  }),
  affinity: network('shoal.affinity', word('none', 'client'), {
    initial: 'none',
    flag: '--affinity <string>',
    help: 'Connect a client to the same task each time',
  }),
  ...routeSettings,
  release: releases('shoal.release', steps, {
    flag: '--release <steps>',
    help: 'Update in steps, and wait after each (10%:5m,50%:manual, or blue-green)',
  }),
  releaseCheck: releases('shoal.release.check', word('traffic', 'health'), {
    initial: 'traffic',
    needs: 'shoal.release',
    flag: '--release-check <string>',
    help: "Judge the canary by its requests and its tasks' health, or by health alone",
  }),
  releaseRequests: releases('shoal.release.requests', count(1_000_000), {
    initial: '500',
    needs: 'shoal.release',
    flag: '--release-requests <uint>',
    help: 'Minimum number of requests that the canary must serve in each step',
  }),
  releaseLatency: releases('shoal.release.latency', values.positiveNumber, {
    needs: 'shoal.release',
    flag: '--release-latency <decimal>',
    help: 'Abort if the response time of the canary is this many times that of the stable tasks',
  }),
  releaseQuery: releases('shoal.release.query', values.query, {
    needs: 'shoal.release',
    flag: '--release-query <promql>',
    help: 'Abort if this Prometheus query gives a value above 0',
  }),
  releaseKeep: releases('shoal.release.keep', delay, {
    initial: '5m',
    needs: 'shoal.release',
    flag: '--release-keep <duration>',
    help: 'How long the old tasks stay after a blue-green release is promoted',
  }),
  releasePromote: releases('shoal.release.promote', count(Number.MAX_SAFE_INTEGER), {
    help: 'Promotes the release of this revision; Shoal does not store the label',
  }),
  imageFollow: following('shoal.image.follow', duration('1m', '168h'), {
    flag: '--image-follow <duration>',
    help: "Check at this interval for a new digest of the image's tag, and update to it",
  }),
  volumesAway: volumes('shoal.volumes.away', word('wait', 'move', 'recover'), {
    initial: 'wait',
    help: 'Whether a task waits for the node that has its volumes and folders, moves without them, or gets the backups of its volumes',
  }),
  recoverAfter: volumes('shoal.volumes.recover-after', duration('2m', '168h'), {
    initial: '10m',
    needs: 'shoal.volumes.away=recover',
    help: 'How long the node must be down before its volumes are recovered',
  }),
  lossMax: volumes('shoal.volumes.loss-max', duration('2m', '1000h'), {
    needs: 'shoal.volumes.away=recover',
    help: 'Recover only from a backup that was at most this old when the node went down; required',
  }),
  volumesTogether: data('shoal.volumes.together', word('true', 'false'), {
    initial: 'false',
    help: 'Run all replicas on the node of their local volume or writable bind mount',
  }),
  volumesShared: data('shoal.volumes.shared', list(values.containerPath), {
    initial: '',
    help: 'Targets of mounts whose data needs no care: a shared file system, or a cache of each node',
  }),
  volumesDisposable: data('shoal.volumes.disposable', word('true', 'false'), {
    initial: 'false',
    help: 'The volumes of the service need no backup: a rebuild starts those without one empty, and each task gets new anonymous ones',
  }),
  volumesNear: data('shoal.volumes.near', list(text('the name of a volume')), {
    initial: '',
    help: 'Volumes of the stack on whose node a replica starts if it has no data yet',
  }),
  volumesDrain: drains('shoal.volumes.drain', word('wait', 'move', 'keep'), {
    initial: 'wait',
    help: 'Whether tasks with volumes on a drained node stop and wait, move with them, or run on',
  }),
  // `backups/policy.ts` parses these two together.
  backupSchedule: backups('shoal.backup.schedule', cron, {
    help: 'Back up the volume at these times ("0 3 * * *")',
  }),
  backupTimezone: backups('shoal.backup.timezone', text('the name of a time zone'), {
    initial: 'UTC',
    needs: 'shoal.backup.schedule',
    help: 'Time zone of the schedule (Europe/Berlin)',
  }),
  backupTarget: backups('shoal.backup.target', values.objectName('backup target'), {
    help: 'Where the backups go; needed if the swarm has several targets',
  }),
  backupKeep: backups('shoal.backup.keep', retention, {
    initial: defaultVolumeRetention,
    help: 'Which backups of the volume stay',
  }),
  backupQuiesce: backups('shoal.backup.quiesce', word('pause', 'stop', 'none'), {
    initial: 'pause',
    help: 'What happens to the tasks while the last changes are copied',
  }),
  backupBefore: backups('shoal.backup.before', values.shellCommand, {
    help: 'Run this in a task before each backup; if it fails, the backup fails',
  }),
  backupService: backups('shoal.backup.service', values.objectName('service'), {
    needs: 'shoal.backup.before',
    help: 'Which of the services that share the volume runs that command',
  }),
  backupLoad: backups('shoal.backup.load', values.shellCommand, {
    help: 'Run this in a task after a rebuild has restored the volume, to load a dump into its database',
  }),
  secretEnv: secrets('shoal.secret-env', list(secretVariable), {
    initial: '',
    listFlag: {
      name: 'secret-env',
      add: 'Set a variable from a secret (VARIABLE=SECRET), or all of a secret env file (SECRET)',
      remove: 'Remove this variable, or the variables of this secret env file',
    },
    compose: ['secrets.env'],
    help: 'Set a variable from a secret (VARIABLE=SECRET), or all of a secret env file (SECRET)',
  }),
  files: files('shoal.files', list(mountedArchive), {
    initial: '',
    help: 'Read-only files of the project, which `stack deploy --carry-paths` keeps in secrets',
  }),
  filesVolumes: files('shoal.files.volumes', list(carriedVolume), {
    initial: '',
    help: 'Volumes that `stack deploy --carry-paths` has made of writable paths of the project',
  }),
  healthHttp: health('shoal.health-http', httpCheck, {
    flag: '--health-http <address>',
    compose: ['healthcheck.http'],
    help: 'Check the health by an HTTP request instead of a command ([HOST]:8080/healthz)',
  }),
  primaryHttp: primary('shoal.primary-http', httpCheck, {
    flag: '--primary-http <address>',
    help: 'Send connections only to the task that passes this HTTP check ([HOST]:8008/primary)',
  }),
  primaryCmd: primary('shoal.primary-cmd', values.shellCommand, {
    flag: '--primary-cmd <string>',
    help: 'Send connections only to the task in which this shell command succeeds',
  }),
  readyHttp: ready('shoal.ready-http', httpCheck, {
    flag: '--ready-http <address>',
    help: 'Count a task as ready only while it passes this HTTP check ([HOST]:8080/ready)',
  }),
  readyCmd: ready('shoal.ready-cmd', values.shellCommand, {
    flag: '--ready-cmd <string>',
    help: 'Count a task as ready only while this shell command succeeds in it',
  }),
  readyTimeout: updates('shoal.ready-timeout', duration('1s', '168h'), {
    initial: '5m',
    flag: '--ready-timeout <duration>',
    help: 'How long an update waits for a running task to pass its ready check',
  }),
  holdRoutes: updates('shoal.hold-routes', word('true', 'false'), {
    flag: '--hold-routes',
    help: "Make requests to the stack's routes wait while planned work stops this service, even without depends_on",
  }),
  runtime: runtimes('shoal.runtime', runtimeName, {
    initial: '',
    flag: '--runtime <string>',
    compose: ['runtime'],
    help: `Run the containers with this runtime of the node (crun; "" for the node's default)`,
  }),
  userns: userns('shoal.userns', values.orEmpty(word('private', 'host')), {
    initial: '',
    // A mistyped value must not take the protection away.
    ifInvalid: 'private',
    flag: '--userns <string>',
    compose: ['userns_mode'],
    help: `Whether root in the containers is an unprivileged user of the node: private or host ("" for the swarm's default)`,
  }),
  privileged: hostAccess('shoal.privileged', word('true', 'false'), {
    initial: 'false',
    permission: 'privileged',
    flag: '--privileged',
    compose: ['privileged'],
    help: 'Give the containers all capabilities and devices',
  }),
  devices: hostAccess('shoal.devices', list(device), {
    initial: '',
    permission: 'devices',
    listFlag: {
      name: 'device',
      add: 'Add a device, or replace the one with the same path in the container',
      remove: 'Remove a device by its path in the container',
    },
    compose: ['devices'],
    help: 'Devices of the node (/PATH[:/PATH][:rwm], or a CDI name)',
  }),
  gpus: hostAccess('shoal.gpus', list(gpuRequest, ';'), {
    initial: '',
    permission: 'devices',
    flag: '--gpus <gpu-request>',
    compose: ['gpus'],
    help: 'GPUs of the node (all, 2, device=0; "" for none)',
  }),
  namespaces: hostAccess('shoal.host-namespaces', list(word(...hostNamespaces)), {
    initial: '',
    permission: 'host-namespaces',
    entryFlags: [
      { entry: 'pid', flag: '--pid <string>', help: 'PID namespace' },
      { entry: 'ipc', flag: '--ipc <string>', help: 'IPC namespace' },
      { entry: 'uts', flag: '--uts <string>', help: 'UTS namespace' },
      { entry: 'cgroup', flag: '--cgroupns <string>', help: 'Cgroup namespace' },
    ],
    compose: hostNamespaces,
    help: 'Namespaces that the containers share with their node',
  }),
  ...clusterSettings,
  reboot: reboots('shoal.reboot', text('AVAILABILITY:BOOT_ID or done:BATCH:TIME'), {
    help: 'How far "shoal node reboot" has come with the node. That command sets and removes it',
  }),
  handOver: reboots('shoal.reboot.hand-over', word('true', 'false'), {
    initial: 'false',
    help: 'Whether primaries stop before the other tasks of the node. "shoal node reboot" sets and removes it',
  }),
  laterState: lostState('shoal.later-state', word('seen'), {
    help: 'The node keeps the containers that the managers do not know. The leader sets it if its state has gone back, and you remove it',
  }),
  edgeHealth: balancers('shoal.edge.health', word('pass', 'fail'), {
    initial: 'pass',
    help: 'Whether the node fails /.shoal/health, so that load balancers take it out. Its routes keep serving',
  }),
  imageTags: images('shoal.image-tags', word('trusted', 'ignored'), {
    // A mistyped value must not trust a node that the operator wanted to ignore.
    ifInvalid: 'ignored',
    help: "Whether the node's image tags count like those of a manager, or never",
  }),
  versionOf: versions('shoal.version-of', text('a name'), {
    help: 'The name that the object had before new data replaced it',
  }),
} as const;

export const allSettings: readonly Setting[] = Object.values(settings);

export function settingsOn(carrier: Carrier): readonly Setting[] {
  return allSettings.filter(({ on }) => on.includes(carrier));
}

/** Returns the settings of the same topic, in the order of the table. */
export function topicOf({ topic }: Setting): readonly Setting[] {
  return allSettings.filter((setting) => setting.topic === topic);
}
