/**
 * No disk of a manager goes back in this profile. So no crash, partition or change of leader may make
 * a leader believe that, or make a manager stop for its log. The profile `old-disks` has the opposite.
 */
import { hasSeenLaterState } from '#model/node/later-state';
import type { Feature } from '../feature.ts';

const rule = 'only an old disk counts as a state that went back';

export const feature: Feature = {
  mustBeSeen: [],
  start(cluster) {
    cluster.on('commit', ({ changes }) => {
      for (const { table, object } of changes) {
        if (table !== 'node') continue;
        const { hostname, conditions = [] } = object.description ?? {};
        if (hasSeenLaterState(object)) cluster.fail(rule, `${hostname} is said to be ahead`);
        if (conditions.some(({ summary }) => summary.includes('log diverged'))) {
          cluster.fail(rule, `the manager of ${hostname} has stopped`);
        }
      }
    });
    return {};
  },
};
