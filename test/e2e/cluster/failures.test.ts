/**
 * Five hosts: changes of roles, failures of daemons, hosts and links, and the loss of all managers.
 * Recovery times are printed but not checked, because machines differ.
 */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { swarmBackup, swarmRestore } from '../membership/backup.ts';
import { removals, roles } from '../membership/roles.ts';
import { mustRun } from '../support/command.ts';
import type { TaskJson } from '../support/lab.ts';
import { lab } from '../support/large-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { interruptedDeploy } from './interrupted-deploy.ts';
import { interruptedSessions } from './interrupted-sessions.ts';
import { upkeep } from './upkeep.ts';

const hosts = ['m1', 'm2', 'm3', 'w1', 'w2'];
const deadlineMs = 60_000;

before(async () => {
  await lab.up();
  await lab.loadImages(hosts);
});
after(() => lab.down());

async function create(host: string, name: string, replicas: number, ...extra: string[]) {
  const fixed = ['service', 'create', '-d', '--name', name, '--replicas', String(replicas)];
  const timing = ['--restart-delay', '1s', '--stop-grace-period', '1s'];
  await lab.mustDocker(host, ...fixed, ...timing, ...extra, 'whoami:1');
  return lab.awaitRunning(host, name, replicas, deadlineMs);
}

/** Repeats a write on a host until it is accepted; returns how long that took. */
async function timeToWrite(host: string, name: string): Promise<number> {
  const began = performance.now();
  const body = {
    Name: name,
    TaskTemplate: { ContainerSpec: { Image: 'whoami:1' } },
    Mode: { Replicated: { Replicas: 0 } },
  };
  await waitFor(`a write through ${host}`, deadlineMs, async () => {
    const { status, body: answer } = await lab.http(host, 'POST', '/services/create', body);
    // An earlier attempt may have succeeded although its response was lost with the leader.
    if (status === 201 || status === 409) return true;
    throw new Error(`${status} ${answer}`);
  });
  return Math.round(performance.now() - began);
}

async function allReady(host: string): Promise<void> {
  await waitFor('five ready nodes', deadlineMs, async () => {
    const nodes = await lab.nodes(host);
    const states = nodes.map((node) => `${node.Description.Hostname} ${node.Status.State}`);
    if (nodes.every((node) => node.Status.State === 'ready')) return true;
    throw new Error(states.join(', '));
  });
}

async function statusOf(host: string) {
  return (await lab.nodes('m1')).find((node) => node.Description.Hostname === host)?.Status;
}

/** The IDs of the running containers of a host, from its own runtime. */
async function runningOn(host: string): Promise<string[]> {
  const containers = await lab.containers(host);
  return containers
    .filter(({ State }) => State === 'running')
    .map(({ Id }) => Id)
    .sort();
}

function containerIds(tasks: readonly TaskJson[]): string[] {
  return tasks.map((task) => task.Status.ContainerStatus?.ContainerID ?? '').sort();
}

function survivor(dead: string): string {
  return dead === 'm1' ? 'm2' : 'm1';
}

describe('roles', roles);
describe('leaving', removals);

describe('failures', () => {
  interruptedDeploy(lab);
  describe('sessions', long, () => interruptedSessions(lab));

  test('leader: daemon killed → another manager accepts writes, containers kept', async (t) => {
    const tasks = await create('m1', 'steady', 5);
    const leader = await lab.leader('m1');
    const other = survivor(leader);
    const before = await runningOn(leader);
    await lab.lab('kill', leader);
    const writing = timeToWrite(other, 'after-kill');
    await lab.lab('start', leader);
    t.diagnostic(`leader killed → write accepted after ${await writing} ms`);
    await allReady(other);
    assert.deepEqual(await runningOn(leader), before);
    const later = await lab.awaitRunning(other, 'steady', 5, deadlineMs);
    assert.deepEqual(containerIds(later), containerIds(tasks), 'no container was replaced');
  });

  test('worker: daemon killed → its tasks wait for it, containers kept', long, async () => {
    await create('m1', 'kept', 5);
    const before = await runningOn('w1');
    await lab.lab('kill', 'w1');
    await waitFor('the leader waits for the daemon', deadlineMs, async () =>
      /its machine is up: its tasks wait 15 s/.test((await statusOf('w1'))?.Message ?? ''),
    );
    await lab.lab('start', 'w1');
    await allReady('m1');
    assert.deepEqual(await runningOn('w1'), before);
    await lab.awaitRunning('m1', 'kept', 5, deadlineMs);
  });

  test(
    'worker: daemon stopped on purpose → node disconnected, tasks stay on it',
    long,
    async (t) => {
      const tasks = await create('m1', 'waiting', 5);
      const before = await runningOn('w1');
      await lab.lab('stop', 'w1');
      const status = () => statusOf('w1');
      assert.equal((await status())?.State, 'disconnected');
      assert.match((await status())?.Message ?? '', /^its daemon restarts: expected back by /);
      // Longer than the managers need to notice a dead node.
      await setTimeout(5_000);
      assert.equal((await status())?.State, 'disconnected');
      const began = performance.now();
      await lab.lab('start', 'w1');
      await waitFor('an answer of the daemon', deadlineMs, () => lab.get('w1', '/info'));
      t.diagnostic(
        `daemon started → /info answered after ${Math.round(performance.now() - began)} ms`,
      );
      await allReady('m1');
      assert.deepEqual(await runningOn('w1'), before);
      const later = await lab.awaitRunning('m1', 'waiting', 5, deadlineMs);
      assert.deepEqual(containerIds(later), containerIds(tasks), 'no container was replaced');
    },
  );

  test(
    'docker.sock in a container: daemon restarts → requests wait and succeed',
    long,
    async () => {
      const client = (await mustRun('sh', ['-c', 'readlink -f "$(command -v docker)"'])).trim();
      const mounts = ['/var/run/docker.sock', client].flatMap((source) => {
        const target = source === client ? '/bin/docker' : source;
        return ['--mount', `type=bind,src=${source},dst=${target}`];
      });
      const where = ['--constraint', 'node.hostname==w1'];
      const [task] = await create('m1', 'mounted', 1, ...where, ...mounts);
      const id = task?.Status.ContainerStatus?.ContainerID ?? '';
      const pid = (await lab.mustDocker('w1', 'inspect', '-f', '{{.State.Pid}}', id)).trim();
      const name = () =>
        lab.exec('w1', ...['nsenter', '-t', pid, '-m', '/bin/docker'], ...['-H', api], ...ask);
      const api = 'unix:///var/run/docker.sock';
      const ask = ['info', '-f', '{{.Name}}'];
      assert.equal((await name()).stdout.trim(), 'w1');
      await lab.lab('stop', 'w1');
      const waiting = name();
      await lab.lab('start', 'w1');
      assert.equal((await waiting).stdout.trim(), 'w1');
      await allReady('m1');
    },
  );

  test(
    'worker: cut off → tasks that can move are replaced, the others keep their process',
    long,
    async (t) => {
      const tasks = await create('m1', 'moved', 5);
      const pin = ['--constraint', 'node.hostname==w1'];
      const [db] = await create('m1', 'db', 1, ...pin, '--mount', 'src=db-data,dst=/data');
      await lab.mustDocker('m1', 'service', 'update', '-d', '--constraint-rm', pin[1] ?? '', 'db');
      const [dbId = ''] = containerIds(db === undefined ? [] : [db]);
      const process = () => lab.mustDocker('w1', 'inspect', '-f', '{{.State.Pid}}', dbId);
      const pid = await process();
      const lost = tasks.filter((task) => task.NodeID === db?.NodeID);
      assert.ok(lost.length > 0, 'w1 has tasks to lose');
      const began = performance.now();
      await lab.lab('partition', 'w1');
      try {
        await waitFor('the tasks of w1 run elsewhere', deadlineMs, async () => {
          const running = await lab.awaitRunning('m1', 'moved', 5, 0);
          return running.every((task) => task.NodeID !== db?.NodeID);
        });
        const tookMs = Math.round(performance.now() - began);
        t.diagnostic(`worker cut off → its tasks run elsewhere after ${tookMs} ms`);
      } finally {
        await lab.lab('heal');
      }
      await allReady('m1');
      await waitFor('the superseded containers are gone', deadlineMs, async () => {
        const running = await runningOn('w1');
        return containerIds(lost).every((id) => !running.includes(id));
      });
      await lab.awaitRunning('m1', 'moved', 5, deadlineMs);
      assert.deepEqual(containerIds(await lab.awaitRunning('m1', 'db', 1, deadlineMs)), [dbId]);
      assert.equal(await process(), pid);
    },
  );

  test('worker: power cut → tasks replaced; after power-on ready, no leftovers', async (t) => {
    await create('m1', 'powered', 5);
    const nodes = await lab.nodes('m1');
    const w2 = nodes.find((node) => node.Description.Hostname === 'w2')?.ID;
    const began = performance.now();
    await lab.lab('power-off', 'w2');
    await waitFor('the tasks of w2 run elsewhere', deadlineMs, async () => {
      const running = await lab.awaitRunning('m1', 'powered', 5, 0);
      return running.every((task) => task.NodeID !== w2);
    });
    const tookMs = Math.round(performance.now() - began);
    t.diagnostic(`power cut → its tasks run elsewhere after ${tookMs} ms`);
    await lab.lab('power-on', 'w2');
    await allReady('m1');
    // Containers of stopped tasks stay while the cluster keeps the tasks as history; others must
    // go.
    await waitFor('no leftover on w2', deadlineMs, async () => {
      const tasks = await lab.get<readonly TaskJson[]>('m1', '/tasks');
      const known = new Map(tasks.map((task) => [task.ID, task]));
      const left = await lab.containers('w2');
      for (const { Id, State, Labels } of left) {
        const task = known.get(Labels['com.docker.swarm.task.id'] ?? '');
        if (task === undefined) throw new Error(`container ${Id} belongs to no task`);
        const wanted = task.DesiredState === 'running';
        if ((State === 'running') !== wanted) throw new Error(`container ${Id} is ${State}`);
      }
      return true;
    });
  });

  test('worker: off, with a replica on each node → the others are updated and rolled back', async () => {
    const three = ['m2', 'm3'].flatMap((host) => ['--constraint', `node.hostname!=${host}`]);
    const tasks = await create('m1', 'spread', 3, ...three, '--replicas-max-per-node', '1');
    await lab.lab('power-off', 'w2');
    try {
      await waitFor('w2 is down', deadlineMs, async () => (await statusOf('w2'))?.State === 'down');
      for (const [change, env] of [
        ['update --update-monitor 1s --env-add VERSION=2', ['VERSION=2']],
        ['rollback', undefined],
      ] as const) {
        const { code, stderr } = await lab.shoal('m1', 'service', ...change.split(' '), 'spread');
        assert.equal(code, 0, stderr);
        assert.match(stderr, /spread\.\d had no place before/);
        const running = (await lab.tasks('m1', 'spread')).filter(
          ({ DesiredState, Status }) => DesiredState === 'running' && Status.State === 'running',
        );
        assert.deepEqual(
          running.map(({ Spec }) => Spec.ContainerSpec.Env),
          [env, env],
        );
      }
    } finally {
      await lab.lab('power-on', 'w2');
    }
    await allReady('m1');
    await lab.awaitRunning('m1', 'spread', tasks.length, deadlineMs);
    await lab.mustDocker('m1', 'service', 'rm', 'spread');
  });

  test('leader: partitioned → others accept writes, it answers but refuses writes', async (t) => {
    await allReady('m1');
    const leader = await lab.leader('m1');
    const other = survivor(leader);
    await lab.lab('partition', leader);
    try {
      t.diagnostic(
        `leader cut off → write accepted after ${await timeToWrite(other, 'after-cut')} ms`,
      );
      const ping = await lab.http(leader, 'GET', '/_ping', undefined, 5_000);
      assert.equal(ping.status, 200);
      const info = await lab.http(leader, 'GET', '/info', undefined, 5_000);
      assert.equal(info.status, 200);
      await waitFor('the cut-off leader refuses', deadlineMs, async () => {
        const body = { Name: 'lost', TaskTemplate: { ContainerSpec: { Image: 'whoami:1' } } };
        const { status, body: answer } = await lab.http(leader, 'POST', '/services/create', body);
        assert.notEqual(status, 201, 'a minority accepts no write');
        return status === 503 && /leader/.test(answer);
      });
    } finally {
      await lab.lab('heal');
    }
    await allReady(other);
    // The former leader refuses requests until the others reach it again, within about a second.
    const names = await waitFor('the former leader answers', deadlineMs, () =>
      lab.get<readonly { Spec: { Name: string } }[]>(leader, '/services'),
    );
    assert.ok(names.some((service) => service.Spec.Name === 'after-cut'));
    assert.ok(!names.some((service) => service.Spec.Name === 'lost'));
  });

  test('all daemons killed at once → same cluster, services and containers', long, async () => {
    await create('m1', 'survivor', 5);
    const services = await lab.get<readonly { ID: string }[]>('m1', '/services');
    const before = await Promise.all(hosts.map(runningOn));
    await Promise.all(hosts.map((host) => lab.lab('kill', host)));
    await Promise.all(hosts.map((host) => lab.lab('start', host)));
    await waitFor('the api of m1', deadlineMs, async () => {
      return (await lab.http('m1', 'GET', '/services')).status === 200;
    });
    await allReady('m1');
    const later = await lab.get<readonly { ID: string }[]>('m1', '/services');
    assert.deepEqual(later.map(({ ID }) => ID).sort(), services.map(({ ID }) => ID).sort());
    await lab.awaitRunning('m1', 'survivor', 5, deadlineMs);
    assert.deepEqual(await Promise.all(hosts.map(runningOn)), before);
  });
});

describe('upkeep', upkeep);
describe('backup', swarmBackup);
// Last, because it ends the swarm.
describe('restore', swarmRestore);
