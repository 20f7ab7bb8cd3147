/** The kinds of problems and of advice. `npm run docs` writes the reference from these tables. */
import type { ConditionType } from '../node/conditions.ts';

/** The meanings are in Markdown, with links from `docs/reference/`. */
export const problemKinds = {
  'no-leader':
    'the managers have lost their quorum. The other listed problems are the last known ones',
  'no-spare-manager': 'the swarm loses its quorum if one more manager fails',
  'state-went-back':
    'nodes have seen a [later state](managers.md#a-disk-that-goes-back) than the managers have. It ' +
    'is listed until you have decided about their containers',
  'node-down': 'the leader receives no heartbeats from the node',
  'link-cut': 'the node counts as down because the leader does not reach it, but another node does',
  'packet-loss':
    'a node, or the link between two nodes, [loses packets](#one-fault-is-one-problem)',
  'node-unsteady': 'the node is up, but went down three times within 10 minutes',
  'manager-unreachable': 'the leader cannot reach a manager, so that manager cannot vote',
  'manager-behind':
    'for a minute, a manager has answered without [following the log](managers.md#a-manager-that-stays-behind)',
  'node-certificate':
    "a node has not renewed its certificate, and only 10% of the certificate's lifetime is left",
  'root-certificate':
    'the root certificate of the nodes, the users or the routes ends within eight weeks',
  'user-certificate':
    "a user's certificate of eight weeks or more ends within four weeks, or has ended in the last four",
  'reboot-unfinished': 'a node is still drained for `shoal node reboot`',
  'drain-stuck':
    'for a minute, a task or a volume has been unable to leave a drained node. The task keeps ' +
    'running. A move that waits for a release is not listed: promote or abort the release',
  'node-too-old':
    'the managers refuse a node because of [its version](upgrades.md#nodes-that-are-too-old)',
  'promotion-waits':
    'a node was promoted to manager, but its version is too old, or it is still not a voting ' +
    'member after 2 minutes',
  'address-clash': "a machine uses [addresses of a node's gateway block](networks.md#addresses)",
  'clear-text':
    "containers' traffic crosses [public addresses](networks.md#public-addresses) unencrypted, " +
    'because you have not ' +
    '[encrypted the swarm](networks.md#encrypt-a-running-swarm) since its upgrade',
  'missing-replicas':
    'a task fits on no node, is rejected, is not restarted, or has [waited too long](#planned-work)',
  'crash-loop':
    'a replica has crashed twice within 10 minutes. The problem ends when the replica has run ' +
    'twice as long as before its last crash: at least a minute, and at most 10 minutes',
  'out-of-memory':
    'the kernel has killed a task that reached its memory limit. The problem ends in the same ' +
    'way as `crash-loop`',
  'waits-for-data':
    'a replica waits for the node that has its volumes, or for the volumes to be copied',
  'ports-closed':
    'the tasks have listened only on unpublished ports for 2 minutes, or on no port for 10 minutes',
  'not-ready': 'for a minute, a task has not passed its [ready check](services.md#ready-checks)',
  'no-primary':
    'for a minute, no task has passed the [primary check](services.md#the-primary), ' +
    'or only one that was not promoted',
  'several-primaries': 'more than one task passes the primary check',
  'job-failed': 'a run of a job has failed, and no later one has succeeded',
  'runs-skipped': 'a scheduled job has skipped three of its last ten scheduled runs',
  'update-paused': 'an update or a release has failed, and waits for you',
  'update-aborted':
    'an update or a release was rolled back. It is listed until the next good update, ' +
    'deployment or `stack rollback`, for at most a day',
  'unasked-loss':
    "an update through Docker's API, or an automatic rollback, has taken a mount with data or a " +
    "route's protection from a service. It is listed until the service has that again, for at most a day",
  'release-stalled': 'for an hour, a [release](releases.md) has had no verdict',
  'tag-not-followed': 'for an hour, the tag of an image could not be followed',
  'commit-refused': 'the plan of a [commit](git.md#results) needs consent, so nothing was changed',
  'commit-failed':
    'a commit could not be deployed. The problem is listed until a commit is deployed ' +
    'successfully',
  'repository-not-followed':
    'a followed stack is [paused, has lost its user, or has been blocked](git.md#results) for 5 minutes',
  'route-down':
    'no task of the route is ready, or another service uses its hostname. If the service has 0 ' +
    'replicas, this is a warning for as long as requests arrive',
  'route-closed':
    'a route returns status 503 because a protection cannot be applied: a label or the secret ' +
    'with its users is invalid, or its login service has no usable route or no ready task',
  'route-waits':
    'a hostname has not moved from the fallback to its route, because of a fault or after 15 ' +
    'minutes of waiting. The fallback still serves it',
  'route-errors':
    'over 5% of the [requests](#failing-requests) fail or get a status of 500 or higher, or a ' +
    'task expects HTTPS',
  'route-hangs':
    'over 20% of the requests get no response before their clients give up, or a task does not ' +
    "respond to a node's probe",
  proxy: 'a node does not serve its routes',
  'address-unheld': 'no node holds the [floating address](floating-address.md)',
  'address-split':
    'VRRP is blocked, so several nodes hold the floating address, or one has had to stand aside',
  'address-node': 'a node cannot hold the floating address, for example without keepalived',
  'address-firewall':
    "a node's firewall closes port 80 or 443, so it is the last choice for the floating address",
  'address-job': 'the job that moves the floating address is missing, or has failed twice in a row',
  'protection-lags':
    'for 10 s, a node has not confirmed a [new or narrower protection](route-options.md#nodes-that-lag)',
  certificate:
    'the certificate of a route or of the dashboard cannot be ordered or read, or only 10% of ' +
    'its lifetime is left. A certificate from a secret is listed 14 days before it expires',
  backup: '`shoal backup status` warns: for example, a backup has failed or is 10 minutes late',
  'backup-damaged': 'a backup target is damaged',
  drill:
    'a [drill](copies.md#drills) has failed, and no later one has passed, or a drill is overdue',
  'copy-stuck': 'for 10 minutes, a [copy of a stack](copies.md#removal) could not be removed',
  'writes-lost':
    'a volume was [recovered without a command](backups.md#recovery-without-a-command). It is ' +
    'listed until you remove the old copy or its node',
  'files-set-aside':
    'a replica has lost the files of an [anonymous volume](volumes.md#anonymous-volumes), ' +
    'and no consent to updates covers them. It is listed until the copies expire or you remove them',
  'volume-bypassed':
    "a service mounts a directory above its image's `VOLUME`, and so writes its files to an " +
    '[anonymous volume](volumes.md#anonymous-volumes)',
  rebuild:
    'a [rebuild](backups.md#rebuilds-and-rehearsals) has not finished, or the swarm is a ' +
    'rehearsal. It makes no backups, and sends no alerts',
  'alerts-failing': '[alerts or heartbeats](alerts.md#if-messages-do-not-arrive) do not arrive',
  'not-judged':
    "a bug keeps the leader from checking an object. That object's earlier problems stay listed",
} as const;

export const adviceKinds = {
  'rule-too-wide':
    'a [rule for pipelines](access.md#rules-for-pipelines) names no repository or owner, or ' +
    'admits forks or tags. Only admins see this',
  'few-managers': 'the swarm has fewer than three managers',
  'node-needed': 'something would stop [without one of the nodes](#what-a-lost-node-would-cost)',
  'no-alerts': 'the swarm has no [receiver of alerts](alerts.md)',
  'no-backup': 'a volume of a service needs backups, and has none or no schedule',
  'data-in-folder':
    'a service that could run on several nodes keeps [data in a folder](volumes.md#bind-mounts) of ' +
    'one, so it waits while that node is away',
  'split-data':
    'replicas have [different files](volumes.md#replicas-that-share-files) in a volume or a ' +
    'bind-mounted directory',
  'data-overlap':
    'a service with a writable volume or directory updates start-first, so two tasks write to ' +
    'it at once',
  'route-bypassed': 'a service publishes the port of a route that has protections',
  'ipv4-only':
    'a program listens only on IPv4, so its [published TCP port](networks.md#published-ports) ' +
    'refuses IPv6 clients. Listed if its node has a public IPv6 address, or the swarm uses IPv6',
  'node-drained': 'a node is drained and up',
  'node-avoided': 'a node has the label `shoal.edge.health=fail`, but is not drained',
  'node-retired': 'a worker is drained and down',
  'reboot-required': 'a node needs a reboot after an update',
  'address-clash': 'a machine uses other [addresses of the swarm](networks.md#addresses)',
  'address-host-port':
    'a port with `mode: host` is not served on every node that can hold the floating address',
  'address-job-image': 'the job that moves the floating address is not a global job',
  'result-unknown': 'a job has ended, but its runtime has lost the exit code',
  'not-signed':
    "a signature rule applies to a service's image, but the image has no verified signature",
} as const;

export type ProblemKind = keyof typeof problemKinds | ConditionType;
export type AdviceKind = keyof typeof adviceKinds;
