/**
 * Nomad's side of the measurements of `skeleton`. A job stands for a service, and an allocation for
 * a task. Its tasks are those of the mock driver, so only the servers' work is compared.
 */
import type { HttpClient } from '../http.ts';
import { type NomadSetting, secondsSince, stepMs, type Values } from '../skeleton/measurement.ts';
import { idleMs, Step, singleNames } from '../skeleton/single-starts.ts';
import { clientsMany, createRates } from '../skeleton/writes.ts';
import { pause, until } from '../until.ts';
import type { NomadCluster } from './nomad-cluster.ts';

/** Between two attempts to write after the loss of the leader. */
const attemptMs = 50;
/** Attempts that wait for a leader at the same time, on each server. */
const attemptsMax = 256;

function register(client: HttpClient, name: string, count: number): Promise<unknown> {
  const task = {
    Name: 'task',
    Driver: 'mock_driver',
    Config: { run_for: '1h' },
    Resources: { CPU: 1, MemoryMB: 10 },
    LogConfig: { Disabled: true },
  };
  // Without updates in steps, Nomad keeps no deployment for the job, which spares it writes.
  const group = { Name: 'group', Count: count, Update: { MaxParallel: 0 }, Tasks: [task] };
  return client.must('POST', '/v1/jobs', { Job: { ID: name, Name: name, TaskGroups: [group] } });
}

export function nomadPlacement({ cluster, leader }: NomadSetting): Promise<Values> {
  return cluster.withClient(leader, 1, async (client) => {
    const assigned = new Step('the allocation is placed');
    const running = new Step('the allocation runs');
    for (const name of singleNames) {
      const allocations = (): Promise<readonly { readonly ClientStatus: string }[]> =>
        client.must('GET', `/v1/job/${name}/allocations`);
      const began = performance.now();
      await register(client, name, 1);
      await assigned.await(began, async () => (await allocations()).length > 0);
      await running.await(began, async () => (await allocations())[0]?.ClientStatus === 'running');
      await pause(idleMs);
    }
    return { assigned: assigned.medianMs };
  });
}

export function nomadWrites({ cluster, leader, quick }: NomadSetting): Promise<Values> {
  const other = cluster.managers.find((host) => host !== leader) ?? leader;
  const list = (client: HttpClient): Promise<readonly unknown[]> => client.must('GET', '/v1/jobs');
  return cluster.withClient(leader, clientsMany, (client) =>
    createRates(quick, {
      create: (name) => register(client, name, 0),
      listOnFollower: () => cluster.withClient(other, 1, list),
    }),
  );
}

/**
 * Nomad holds a request while it has no leader, or forwards it to the lost one. So attempts do not
 * wait for each other, and the result is not the length of a timeout.
 */
function untilAccepted(cluster: NomadCluster, host: string, isOver: () => boolean): Promise<true> {
  return cluster.withClient(host, attemptsMax, (client) => {
    let isAccepted = false;
    let attempts = 0;
    let refusal: unknown;
    const waiting = { what: `${host} accepts a write`, deadlineMs: stepMs, periodMs: attemptMs };
    return until(waiting, async () => {
      if (isAccepted || isOver()) return true;
      register(client, `after-${host}-${attempts++}`, 0).then(
        () => {
          isAccepted = true;
        },
        (error: unknown) => {
          refusal = error;
        },
      );
      if (refusal !== undefined) throw refusal;
      return undefined;
    });
  });
}

async function secondsToWrite({ cluster, leader }: NomadSetting): Promise<number> {
  const began = performance.now();
  let isOver = false;
  const survivors = cluster.managers.filter((host) => host !== leader);
  await Promise.any(survivors.map((host) => untilAccepted(cluster, host, () => isOver)));
  isOver = true;
  return secondsSince(began);
}

export async function nomadLeaderKilled(setting: NomadSetting): Promise<Values> {
  const { cluster, leader } = setting;
  await cluster.kill(leader);
  const leaderKilled = await secondsToWrite(setting);
  await cluster.start(leader);
  return { leaderKilled };
}

export async function nomadLeaderCut(setting: NomadSetting): Promise<Values> {
  const { cluster, leader } = setting;
  await cluster.partition(leader);
  const leaderCut = await secondsToWrite(setting);
  await cluster.heal();
  return { leaderCut };
}
