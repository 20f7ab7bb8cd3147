/** Daemons that die at any `await`, pause or restart, and hosts that reboot or lose power. */
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import type { Random } from '#lib/random';
import { stopGraceMs } from '#model/service/defaults';
import { stopContainers } from '#services/daemon/process/stop-containers';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { outagesMs, restartWithinMs, victimOf } from '../support/victims.ts';

/** The node must be down only after the longer one, which also outlasts the server's keepalive. */
const hangsMs = [13_000, 31_000];
/** The default of `--shutdown-timeout`. */
const shutdownMs = 90_000;
/** An aimed crash waits for at most so many calls of the daemon, and for so long. */
const aim = { effects: 12, waitMs: 3_000 };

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

function pause(cluster: SimCluster, host: SimHost, durationMs: number): Promise<void> {
  host.daemon?.process.freeze(durationMs);
  // A pause cannot be cut short, so it lasts even when the other faults have ended.
  return cluster.fault('pause', [host], durationMs, { isFixed: true });
}

/** Shuts the host down as systemd does: the daemon stops the containers, and the disk is synced. */
async function shutDown(host: SimHost): Promise<void> {
  const tasks = host.daemon?.swarm?.node?.agent.tasks() ?? [];
  const graces = new Map(tasks.map((each) => [each.containerId, stopGraceMs(each.task.spec)]));
  await host.stop(0);
  const options = { limitMs: shutdownMs, graceMs: (id: string) => graces.get(id) };
  await stopContainers(options, { runtime: host.runtime, log: nullLogger });
  // A failing disk, or a power cut meanwhile, leaves the writes unsynced.
  const synced = Promise.allSettled([host.disk.memory.mount().syncFileSystem('/', 'all files')]);
  // If another outage has started a daemon, the disk's delay runs in that process and dies with it.
  await Promise.race([synced, host.daemon?.process.death ?? synced]);
  // Another outage may have started a daemon in this event, which must not die in mid-statement.
  await host.deps.world.scheduler.sleep(0);
  host.powerCut();
}

/** An outage that an operator begins. It lasts at least until `stop` has ended. */
function plannedOutage(
  cluster: SimCluster,
  kind: string,
  stop: (host: SimHost) => Promise<void>,
): Action {
  return {
    everyMs: 25_000,
    run: async (random) => {
      const host = victimOf(cluster, random);
      if (host.daemon === undefined) return;
      const over = cluster.fault(kind, [host], pick(random, outagesMs));
      const fault = must(cluster.faults.at(-1), 'the fault was recorded');
      const stopped = stop(host);
      await over;
      fault.untilMs = Number.POSITIVE_INFINITY;
      await stopped;
      fault.untilMs = cluster.nowMs;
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
    'fault: reboot',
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
        run: (random) => pause(cluster, victimOf(cluster, random), pick(random, outagesMs)),
      },
      'long pause': {
        everyMs: 25_000,
        run: (random) => {
          const followers = cluster.hosts.filter((host) => host !== cluster.leader);
          return pause(cluster, pick(random, followers), pick(random, hangsMs));
        },
      },
      restart: plannedOutage(cluster, 'restart', (host) => host.stop(restartWithinMs)),
      reboot: plannedOutage(cluster, 'reboot', shutDown),
    },
  }),
};
