/** All routes. Earlier ones win, so fixed paths must come before those with an id. */

import { archiveRoutes } from '../archive/routes.ts';
import { withAudit } from '../events/audited-routes.ts';
import { anonymousVolumeRoutes } from './anonymous/routes.ts';
import { backupRoutes } from './backups/cluster.ts';
import { backupFileRoutes } from './backups/files.ts';
import { targetRoutes } from './backups/targets.ts';
import { volumeBackupRoutes } from './backups/volumes.ts';
import { buildRoutes } from './build/build.ts';
import { alertRoutes } from './cluster/alerts.ts';
import { deploymentRoutes } from './cluster/deployments.ts';
import { edgeRoutes } from './cluster/edge.ts';
import { eraseLogRoutes } from './cluster/erase-logs.ts';
import { insideTaskRoutes } from './cluster/inside-tasks.ts';
import { logRoutes } from './cluster/logs.ts';
import { mountRoutes } from './cluster/mounts.ts';
import { nodeRoutes } from './cluster/nodes.ts';
import { oneOffRoutes } from './cluster/one-off.ts';
import { portForwardRoutes } from './cluster/port-forward.ts';
import { rebuildRoutes } from './cluster/rebuild.ts';
import { routeLogRoutes } from './cluster/route-logs.ts';
import { secretAndConfigRoutes } from './cluster/secrets-and-configs.ts';
import { serviceRoutes } from './cluster/services.ts';
import { signatureRoutes } from './cluster/signatures.ts';
import { statusRoutes } from './cluster/status.ts';
import { swarmRoutes } from './cluster/swarm.ts';
import { takeoverMemberRoutes } from './cluster/takeover-member.ts';
import { taskRoutes } from './cluster/tasks.ts';
import { usageRoutes } from './cluster/usage.ts';
import { usernsRoutes } from './cluster/userns.ts';
import { userRoutes } from './cluster/users.ts';
import { clusterVolumeRoutes } from './cluster/volumes.ts';
import { containerArchiveRoutes } from './container/archive.ts';
import { attachRoutes } from './container/attach.ts';
import { commitRoutes } from './container/commit.ts';
import { containerRoutes } from './container/containers.ts';
import { execRoutes } from './container/exec.ts';
import { standaloneRoutes } from './container/standalone.ts';
import { statsRoutes } from './container/stats.ts';
import { updateRoutes } from './container/update.ts';
import { dashboardRoutes } from './dashboard.ts';
import type { Routes } from './deps.ts';
import { dryRunRoutes } from './dry-run/dry-runs.ts';
import { eventRoutes } from './events.ts';
import { diskUsageRoutes } from './image/disk-usage.ts';
import { imageRoutes } from './image/images.ts';
import { networkRoutes } from './network/networks.ts';
import { distributionRoutes } from './node/distribution.ts';
import { loginRoutes } from './node/login.ts';
import { systemRoutes } from './node/system.ts';
import { takeoverContainerRoutes } from './node/takeover-containers.ts';
import { takeoverOptionRoutes } from './node/takeover-options.ts';
import { takeoverStepRoutes } from './node/takeover-steps.ts';
import { volumeArchiveRoutes } from './node/volume-archive.ts';
import { volumeRoutes } from './node/volumes.ts';
import { pluginRoutes } from './plugins/plugins.ts';
import { copyRoutes } from './stack/copies.ts';
import { gitRoutes } from './stack/git.ts';
import { recordRoutes } from './stack/records.ts';
import { stackRoutes } from './stack/routes.ts';
import { stackStatsRoutes } from './stack/stats.ts';
import { takeoverRecordRoutes } from './takeover/records.ts';
import { unsupportedRoutes } from './unsupported.ts';
import { operationRoutes } from './volume-operations/operations.ts';

export const routeTable: Routes = withAudit([
  ...systemRoutes,
  ...unsupportedRoutes,
  ...pluginRoutes,
  ...swarmRoutes,
  ...backupRoutes,
  ...rebuildRoutes,
  ...takeoverMemberRoutes,
  ...takeoverRecordRoutes,
  ...userRoutes,
  ...nodeRoutes,
  ...serviceRoutes,
  ...deploymentRoutes,
  ...stackRoutes,
  ...copyRoutes,
  ...gitRoutes,
  ...recordRoutes,
  ...edgeRoutes,
  ...routeLogRoutes,
  ...taskRoutes,
  ...insideTaskRoutes,
  ...stackStatsRoutes,
  ...oneOffRoutes,
  ...statusRoutes,
  ...alertRoutes,
  ...signatureRoutes,
  ...usernsRoutes,
  ...usageRoutes,
  ...portForwardRoutes,
  ...logRoutes,
  ...eraseLogRoutes,
  ...archiveRoutes,
  ...clusterVolumeRoutes,
  ...mountRoutes,
  ...anonymousVolumeRoutes,
  ...targetRoutes,
  ...volumeBackupRoutes,
  ...backupFileRoutes,
  ...operationRoutes,
  ...volumeArchiveRoutes,
  ...takeoverStepRoutes,
  ...secretAndConfigRoutes,
  ...dryRunRoutes,
  ...imageRoutes,
  ...buildRoutes,
  ...distributionRoutes,
  ...containerRoutes,
  ...containerArchiveRoutes,
  ...commitRoutes,
  ...execRoutes,
  ...attachRoutes,
  ...statsRoutes,
  ...updateRoutes,
  ...standaloneRoutes,
  ...dashboardRoutes,
  ...eventRoutes,
  ...volumeRoutes,
  ...networkRoutes,
  ...diskUsageRoutes,
  ...loginRoutes,
  ...takeoverOptionRoutes,
  ...takeoverContainerRoutes,
]);
