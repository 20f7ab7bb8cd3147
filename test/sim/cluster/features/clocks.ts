/**
 * Wall clocks that jump forward or back, and are set right later. A container crashes shortly
 * before a clock is set, and its restart must still follow after the delay.
 */
import type { Random } from '#lib/random';
import { durationOfMs } from '#model/base/time';
import { RestartPolicy, RestartPolicyRestartCondition, TaskState } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { Leadership } from '../support/leadership.ts';
import { deploy, findService, removeAll, runningContainers, specOf } from '../support/services.ts';

const name = 'timed';
const restartDelayMs = 3_000;
const crashAheadMs = 1_000;
/** The leader notices that it has lost its majority, or commits its decision. */
const lateMsMax = 3_000;
/** Beyond a restart delay, a schedule's period, a certificate's backdating, and a task's 24 h. */
const jumps = [
  ['4 s', 4_000],
  ['40 s', 40_000],
  ['10 min', 600_000],
  ['2 h', 7_200_000],
  ['3 days', 259_200_000],
] as const;
const durationsMs = [1_000, 5_000, 12_000, 25_000];

async function crashAfter(cluster: SimCluster, delayMs: number): Promise<void> {
  await cluster.sleep(delayMs);
  const [victim] = runningContainers(cluster, name);
  if (victim === undefined || cluster.isCalm) return;
  const over = cluster.fault('container crash', [victim.host], 0, { detail: ` (${name})` });
  victim.host.runtime.end(victim.container.id, 1);
  await over;
}

async function jump(cluster: SimCluster, random: Random): Promise<void> {
  const any = pick(random, cluster.hosts);
  const host = random.integer(2) === 0 ? (cluster.leader ?? any) : any;
  const [[text, sizeMs], sign] = [pick(random, jumps), pick(random, [1, -1])];
  const durationMs = pick(random, durationsMs);
  // A stored time lies in the future after the clock is set back, at the start or at the end.
  void crashAfter(cluster, sign > 0 ? durationMs : 0);
  await cluster.sleep(crashAheadMs);
  if (cluster.isCalm) return;
  if (host === cluster.leader) cluster.count("jumps of the leader's clock");
  const detail = ` (${text} ${sign > 0 ? 'ahead' : 'behind'})`;
  host.clockError.offsetMs += sign * sizeMs;
  await cluster.fault('clock', [host], durationMs, { detail });
  host.clockError.offsetMs -= sign * sizeMs;
}

/** Returns a check that no task waits for longer than its delay while the leader can act. */
function restartCheck(cluster: SimCluster): () => void {
  const leadership = new Leadership(cluster);
  let held = { id: '', sinceMs: 0 };
  return () => {
    leadership.sample();
    const service = findService(cluster, name);
    const tasks = service === undefined ? [] : cluster.view.task.where('service', service.id);
    const [task, other] = tasks.filter(({ status }) => (status?.state ?? 0) <= TaskState.RUNNING);
    // With a second task, one of them also waits for the other to stop.
    const id = task?.desiredState === TaskState.READY && other === undefined ? task.id : '';
    // A leader takes a while to step down after a paused manager has cost it the quorum.
    const mayLackQuorum = cluster
      .faultsSince(cluster.nowMs)
      .some(({ kind, hosts }) => kind === 'pause' && hosts.some((it) => it.daemon?.manager));
    if (id === '' || id !== held.id || mayLackQuorum) held = { id, sinceMs: cluster.nowMs };
    const waitedMs = Math.round(cluster.nowMs - Math.max(held.sinceMs, leadership.steadySinceMs));
    if (waitedMs <= restartDelayMs + lateMsMax) return;
    const facts = `${name} has waited for ${waitedMs} ms, with a delay of ${restartDelayMs} ms`;
    cluster.fail('a restart follows its delay, whatever the clocks do', facts);
  };
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    delay: durationOfMs(restartDelayMs),
  });
  const spec = specOf(name, { image: `${name}:1`, task: { restart } });
  return {
    setUp: async (random) => void (await deploy(cluster, random, spec)),
    faults: { 'clock jump': { everyMs: 12_000, run: (random) => jump(cluster, random) } },
    check: restartCheck(cluster),
    tearDown: () => removeAll(cluster, name),
    leftover: () => findService(cluster, name) && `the service ${name} exists`,
  };
}

export const feature: Feature = {
  mustBeSeen: ['fault: clock', "jumps of the leader's clock"],
  start,
};
