/** Refuses `shoal.volumes.away=recover` on a service whose data could never be recovered. */

import { longestGapMs } from '#lib/cron/cron-expression';
import { durationText } from '#lib/text/units';
import { nsPerMs } from '#lib/time-units';
import { type Mount, MountType, type ServiceSpec } from '#proto/gen/swarm';
import { mountsWithBackups } from '../backups/labels.ts';
import { backupPolicyOf } from '../backups/policy.ts';
import { invalidLabel } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { awayLabelsOf, recoveryPolicyOf } from '../volumes/away.ts';
import { dataFoldersOf } from '../volumes/folders.ts';
import { isLocalData } from '../volumes/local-data.ts';
import { driverOptionsOf } from '../volumes/mounts.ts';

const { volumesAway, volumesShared, lossMax, backupSchedule } = settings;
/** Finding the longest gap of one takes up to 20 ms. */
const schedulesMax = 4;

function volumeObstacle(
  spec: ServiceSpec,
  volumes: readonly Mount[],
  lossMsMax: number,
): string | undefined {
  const labelled = mountsWithBackups(spec.task);
  const checked = new Set<string>();
  for (const mount of volumes) {
    const { source } = mount;
    if (Object.keys(driverOptionsOf(mount)).length > 0 || /\{\{[^{}]*\.Node\b/.test(source)) {
      return `volume ${source} cannot change its node: remove its driver options, or the node from its name`;
    }
    const schedule = backupPolicyOf(labelled.find((one) => one.source === source))?.schedule.trim();
    if (!schedule) return `volume ${source} needs the label ${backupSchedule.name}`;
    if (checked.has(schedule)) continue;
    checked.add(schedule);
    if (checked.size > schedulesMax)
      return `give the volumes at most ${schedulesMax} different schedules`;
    // A backup counts only once it is uploaded, so equal times are not enough.
    const gapMs = longestGapMs(schedule);
    if (gapMs < lossMsMax) continue;
    return (
      `the backups of volume ${source} are up to ${durationText(gapMs * nsPerMs)} apart, and take ` +
      `time themselves: make them more often, or set ${lossMax.name} to more than that`
    );
  }
  return undefined;
}

function obstacleOf(spec: ServiceSpec): string | undefined {
  const policy = recoveryPolicyOf(spec);
  if (policy === undefined)
    return `set ${lossMax.name} to the time whose writes may be lost, such as 2h`;
  if ((spec.global ?? spec.globalJob) !== undefined) {
    return 'a global service has its own data on each node: make it a replicated one';
  }
  const folder = dataFoldersOf({ spec: spec.task, status: undefined }, spec)[0]?.source;
  if (folder !== undefined) {
    return `folder ${folder} has no backups: use a volume, or add its target to ${volumesShared.name}`;
  }
  const volumes = (spec.task?.container?.mounts ?? [])
    .filter((mount) => mount.type === MountType.VOLUME && isLocalData(mount))
    .filter(({ source }) => !/\{\{[^{}]*\.Task\.(ID|Name)\b/.test(source));
  if (volumes.length === 0) return 'the service has no named local volume: remove the label';
  return volumeObstacle(spec, volumes, policy.lossMsMax);
}

/** Throws `invalid_argument` with the label. */
export function validateRecovery(spec: ServiceSpec): void {
  const labels = awayLabelsOf(spec);
  const obstacle = labels?.[volumesAway.name] === 'recover' ? obstacleOf(spec) : undefined;
  if (obstacle === undefined) return;
  const carrier = labels === spec.annotations?.labels ? 'service' : 'container';
  throw invalidLabel(volumesAway.name, `cannot recover without a command: ${obstacle}`, carrier);
}
