/** Daemons that die at any `await`, pause or restart, and hosts that lose their power. */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';

/** Around the times after which the leader acts: 3 s without a machine, 15 s without a daemon. */
const outagesMs = [200, 1_000, 1_000, 2_500, 5_000, 12_000, 25_000];
const restartWithinMs = 120_000;
/** An aimed crash waits for at most so many calls of the daemon, and for so long. */
const aim = { effects: 12, waitMs: 3_000 };

function victimOf(cluster: SimCluster, random: Random): SimHost {
  const host = pick(random, cluster.hosts);
  return random.integer(3) === 0 ? (cluster.leader ?? host) : host;
}

/** Resolves right after one of the daemon's next calls to its disk, runtime or kernel. */
async function amidWork(cluster: SimCluster, host: SimHost, random: Random): Promise<void> {
  let left = 1 + random.integer(aim.effects);
  let stop = (): void => undefined;
  const reached = new Promise<void>((resolve) => {
    stop = cluster.on('effect', (at) => {
      if (at !== host || --left !== 0) return;
      cluster.count('daemons ended amid their work');
      cluster.world.scheduler.after(0, resolve);
    });
  });
  await Promise.race([reached, cluster.sleep(aim.waitMs)]);
  stop();
}

function outage(cluster: SimCluster, kind: string, end: (host: SimHost) => void): Action {
  return {
    everyMs: 20_000,
    run: async (random) => {
      const host = victimOf(cluster, random);
      await amidWork(cluster, host, random);
      if (host.daemon === undefined || cluster.isCalm) return;
      const over = cluster.fault(kind, [host], pick(random, outagesMs));
      end(host);
      await over;
      host.start();
    },
  };
}

export const feature: Feature = {
  mustBeSeen: [
    'daemons ended amid their work',
    'fault: kill',
    'fault: power cut',
    'fault: pause',
    'fault: restart',
  ],
  start: (cluster) => ({
    faults: {
      kill: outage(cluster, 'kill', (host) => host.kill()),
      'power cut': outage(cluster, 'power cut', (host) => host.powerCut()),
      'power cut everywhere': {
        everyMs: 90_000,
        run: async (random) => {
          const over = cluster.fault('power cut', cluster.hosts, pick(random, outagesMs));
          for (const host of cluster.hosts) host.powerCut();
          await over;
          for (const host of cluster.hosts) host.start();
        },
      },
      pause: {
        everyMs: 20_000,
        run: async (random) => {
          const [host, durationMs] = [victimOf(cluster, random), pick(random, outagesMs)];
          host.daemon?.process.freeze(durationMs);
          // A pause cannot be cut short, so it lasts even when the other faults have ended.
          await cluster.fault('pause', [host], durationMs, { isFixed: true });
        },
      },
      restart: {
        everyMs: 25_000,
        run: async (random) => {
          const host = victimOf(cluster, random);
          if (host.daemon === undefined) return;
          const over = cluster.fault('restart', [host], pick(random, outagesMs));
          await Promise.all([host.stop(restartWithinMs), over]);
          host.start();
        },
      },
    },
  }),
};
