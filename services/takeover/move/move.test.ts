/** What the operator sees of `move`, `undo`, `status` and `verify`. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type { Finding } from '#model/base/finding';
import { blocks } from '#services/daemon/takeover/findings';
import type { UnsharedVolume } from '#services/daemon/takeover/steps';
import { problemsIn } from './compare.ts';
import { moveGroups } from './move.ts';
import { leftInDocker, readStatus } from './status.ts';
import {
  answering,
  assertRunsIn,
  attempt,
  type Command,
  move,
  settled,
  shop,
  textOf,
  timeoutMs,
  undo,
} from './testing/shop.ts';
import { type Fates, nodeIds, specOf, World } from './testing/world.ts';
import { undoGroups } from './undo.ts';
import { verifyGroups } from './verify.ts';

const db = specOf('db', {}, 'data');
const web = specOf('web');

/** Runs `action` once, when the command is about to make this call. */
function before(wanted: string, action: () => void): Fates {
  let isDone = false;
  return (call) => {
    if (call === wanted && !isDone) action();
    isDone ||= call === wanted;
    return 'passes';
  };
}

async function ask<T>(
  world: World,
  question: (...args: Parameters<Command>) => Promise<T>,
): Promise<T> {
  const [outcome] = await world.run([question]);
  assert.ok(typeof outcome === 'object' && 'value' in outcome);
  return outcome.value;
}

async function left(world: World): Promise<string> {
  return leftInDocker(await ask(world, readStatus)).join('\n');
}

async function differences(world: World): Promise<string[]> {
  const results = await ask(world, (systems) => verifyGroups(systems, undefined));
  return results.filter(({ problem }) => problem !== '').map(({ subject }) => subject);
}

function nodeOf(world: World, system: 'docker' | 'shoal', id: string | undefined) {
  return must(
    world[system].nodes.find((node) => node.id === id),
    'the node exists',
  );
}

test('move, then undo: by the name of a service → runs in Shoal, then in Docker as before', async () => {
  const world = settled();
  assert.match(await left(world), /group shop runs in Docker/);
  assert.equal(await attempt(world, (systems) => moveGroups(systems, 'db', timeoutMs)), '');
  assertRunsIn(world, 'shoal');
  assert.equal(await left(world), '');
  assert.deepEqual(await differences(world), []);
  assert.equal(await attempt(world, undo), '');
  assertRunsIn(world, 'docker');
  assert.match(
    await attempt(world, (systems) => moveGroups(systems, 'x', timeoutMs)),
    /is named x/,
  );
});

test('move: a blocker, a node that is down, a node that has not joined → refused before anything stops', async () => {
  const world = settled(1, [db]);
  world.blockers = [blocks({ kind: 'service', name: 'db' }, 'No', 'Fix')];
  nodeOf(world, 'docker', 'w1').isUp = false;
  nodeOf(world, 'shoal', 'w2').isUp = false;
  const message = await attempt(world, move);
  assert.match(
    message,
    /service db: No\. Fix\n.*w1: It is down in Docker.*\n.*w2: It has not joined/,
  );
  assertRunsIn(world, 'docker', [db]);
});

test("status: a node's Engine does not answer → it may still run something", async () => {
  const world = settled(1, [db]);
  assert.equal(await attempt(world, move), '');
  assert.equal(await left(world), '');
  world.silent.set('w1', 'no answer');
  assert.equal(await left(world), 'cannot read the Engine of node w1: no answer');
});

test('move: a job runs → waits for it, and Shoal does not run it again', async () => {
  const world = new World(1, shop);
  assert.equal(await attempt(world, move), '');
  assertRunsIn(world, 'shoal');
});

test('move: an update does not end → refused after the timeout', async () => {
  const world = settled(1, [db]);
  must(world.docker.find('db'), 'db exists').isUpdating = true;
  assert.match(await attempt(world, move), /db is being updated in Docker \(waited 20s\)/);
  assertRunsIn(world, 'docker', [db]);
});

test('move: a service fails in Shoal → undone, with the error of its task', async () => {
  const world = settled();
  world.failing.shoal.add('db');
  assert.match(
    await attempt(world, move),
    /db: 0 of 1 run \(exit code 1\).*\nIt runs in Docker again/,
  );
  assertRunsIn(world, 'docker');
});

test('move: a replica that is never restarted fails → undone before the deadline', async () => {
  const world = settled();
  world.failing.shoal.add('cache');
  assert.match(await attempt(world, move), /failed and are not restarted: exit code 1\n/);
  assertRunsIn(world, 'docker');
});

test('move: a service was already broken in Docker → the group moves, with a note', async () => {
  const world = new World(1, [db, web]);
  world.failing.docker.add('web');
  world.failing.shoal.add('web');
  world.pass(3_000);
  assert.equal(await attempt(world, move), '');
  assert.match(world.lines.join('\n'), /service web runs only 0 of 1 replicas in Docker/);
  assertRunsIn(world, 'shoal', [db]);
});

test('move: Ctrl-C after the release → undone', async () => {
  const world = settled();
  const fates: Fates = (call) => (call === 'startContainers' ? 'is interrupted' : 'passes');
  assert.match(await attempt(world, move, fates), /was interrupted\nIt runs in Docker again/);
  assertRunsIn(world, 'docker');
});

test('move: a deployment just before the park → starts again, and Shoal gets the new spec', async () => {
  const world = settled(1, [db, web]);
  const scaled = { ...web, Mode: { Replicated: { Replicas: 2 } } };
  assert.equal(
    await attempt(
      world,
      move,
      before('update', () => world.docker.deploy(scaled)),
    ),
    '',
  );
  assertRunsIn(world, 'shoal', [db, scaled]);
});

test('move: Docker moves a replica just before the park → Shoal starts it on the new node', async () => {
  const world = settled(1, [db]);
  const wander = (): void => {
    const task = must(world.docker.running('db')[0], 'db runs');
    task.nodeId = must(
      nodeIds.find((id) => id !== task.nodeId),
      'there are other nodes',
    );
    world.data.set('db', { 1: task.nodeId });
  };
  assert.equal(await attempt(world, move, before('save leaving-docker', wander)), '');
  assertRunsIn(world, 'shoal', [db]);
});

test('status: a deployment starts a moved service in Docker → reported; a move parks it again', async () => {
  const world = settled(1, [web]);
  await attempt(world, move);
  world.docker.deploy(web);
  world.pass(1_000);
  assert.match(await left(world), /service web was started again in Docker/);
  assert.deepEqual(await differences(world), ['stopped in Docker']);
  assert.equal(await attempt(world, move), '');
  assertRunsIn(world, 'shoal', [web]);
});

test('status: a killed move → names both commands', async () => {
  const world = settled(1, [db]);
  await attempt(world, move, (call) => (call === 'update' ? 'is killed' : 'passes'));
  assert.match(await left(world), /takeover move shop" continues it.*takeover undo shop" reverts/);
});

test('undo: a service was changed in Shoal → lists the change, and a script is refused', async () => {
  const world = settled(1, [web]);
  await attempt(world, move);
  const scaled = { ...web, Mode: { Replicated: { Replicas: 3 } } };
  world.shoal.deploy(scaled);
  assert.deepEqual(await differences(world), ['spec of service web']);
  const shown: Finding[] = [];
  assert.match(await attempt(world, answering(undefined, shown, undo)), /add --yes/);
  assert.equal(textOf(shown), 'the undo loses a change: service web: Replicas: 1 → 3');
  assertRunsIn(world, 'shoal', [scaled]);
});

test('undo: a service of Shoal uses the volume, or finish has begun → refused, and nothing stops', async () => {
  const world = settled(1, [db]);
  await attempt(world, move);
  world.shoal.deploy(specOf('backup', {}, 'data'));
  assert.match(await attempt(world, undo), /backup would stay in Shoal, and uses the volume data/);
  world.phase = 'finishing';
  assert.match(await attempt(world, undo), /run "shoal takeover finish"/);
  assertRunsIn(world, 'shoal', [db]);
});

test('undo: Docker has drained the node with the data → refused, unless --anywhere', async () => {
  const world = settled(1, [db]);
  await attempt(world, move);
  nodeOf(world, 'docker', world.data.get('db')?.[1]).availability = 'drain';
  assert.match(await attempt(world, undo), /db has data on node \w+, where Docker cannot start it/);
  assert.equal(world.shoal.running('db').length, 1);
  const options = { timeoutMs, anywhere: true };
  assert.equal(await attempt(world, (systems) => undoGroups(systems, 'shop', options)), '');
  assert.equal(world.docker.running('db').length, 1);
});

test('move: the node with the data goes away after the release → no second copy starts in Docker', async () => {
  const world = settled(1, [db]);
  const home = nodeOf(world, 'shoal', world.data.get('db')?.[1]);
  const leave = before('examine', () => {
    home.isUp = false;
    world.tool.shoal = false;
  });
  assert.match(await attempt(world, move, leave), /has not returned to Docker either.* is down/);
  assert.equal(world.docker.running('db').length, 0);
  home.isUp = true;
  assert.equal(await attempt(world, move), '');
  assertRunsIn(world, 'shoal', [db]);
});

test('undo: a node refuses to remove its containers → the services start in Shoal again', async () => {
  const world = settled(1, [db]);
  await attempt(world, move);
  world.isToolNeeded = true;
  assert.match(await attempt(world, undo), /uses the network of tool; it runs in Shoal again/);
  assertRunsIn(world, 'shoal', [db]);
});

const several = { Mode: { Replicated: { Replicas: 4 } } };
const hostPort = { Protocol: 'tcp', TargetPort: 80, PublishMode: 'host' };
const edge = specOf('edge', { EndpointSpec: { Ports: [hostPort] } });
const bind = { Type: 'bind', Source: '/srv/files', Target: '/files' };
const files = {
  ...specOf('files', several),
  TaskTemplate: { ContainerSpec: { Image: 'files', Mounts: [bind] } },
};

function nodesOf(world: World, system: 'docker' | 'shoal', name: string): string[] {
  return world[system]
    .running(name)
    .map(({ nodeId }) => nodeId)
    .sort();
}

test('move, then undo: no volumes → all keep their nodes, and return to a bind mount, port or image', async () => {
  const specs = [files, edge, specOf('rare', several), specOf('web', several)];
  for (let seed = 1; seed <= 3; seed++) {
    const world = settled(seed, specs);
    for (const id of nodeIds) world.images.set(id, ['web:latest']);
    world.images.set('w1', ['web:latest', 'rare:latest']);
    const places = (system: 'docker' | 'shoal'): string[][] =>
      specs.map(({ Name }) => nodesOf(world, system, Name));
    const former = places('docker');
    assert.equal(await attempt(world, move), '');
    assert.deepEqual(places('shoal'), former);
    assert.deepEqual(world.record?.value.ties, {
      idfiles: 'host',
      idedge: 'host',
      idrare: 'image',
    });
    assert.equal(await attempt(world, undo), '');
    assertRunsIn(world, 'docker', specs);
    assert.deepEqual(places('docker').slice(0, 3), former.slice(0, 3));
  }
});

test('move, then undo: the node of a host port takes no task → another node, with a note', async () => {
  const world = settled(1, [edge]);
  nodeOf(world, 'shoal', nodesOf(world, 'docker', 'edge')[0]).availability = 'pause';
  assert.equal(await attempt(world, move), '');
  assert.match(world.lines.join('\n'), /replica 1 of service edge runs on \w+, and no longer on/);
  assert.deepEqual(await differences(world), []);
  const inShoal = nodesOf(world, 'shoal', 'edge');
  assert.equal(await attempt(world, undo), '');
  assert.deepEqual(nodesOf(world, 'docker', 'edge'), inShoal);
  assert.equal(await attempt(world, move), '');
  nodeOf(world, 'docker', inShoal[0]).availability = 'drain';
  assert.equal(await attempt(world, undo), '');
  assert.equal(world.docker.running('edge').length, 1);
});

test('move: a node cannot share a volume → refused only if the group uses it there', async () => {
  const world = settled(1, [db]);
  world.volumes = [{ nodeId: 'w1', name: 'data' }];
  const conflict = (name: string): UnsharedVolume[] => [{ name, problem: `${name} exists twice` }];
  world.unshared.set('w1', conflict('data'));
  assert.match(await attempt(world, move), /^group shop cannot move: node w1: data exists twice$/);
  assert.equal(world.starts.get('db'), 1);
  world.unshared.set('w1', conflict('other')).set('w2', conflict('data'));
  assert.equal(await attempt(world, move), '');
  assertRunsIn(world, 'shoal', [db]);
});

test('move: twice → only the command that moves the group warns against pruning Docker', async () => {
  const world = settled(1, [web]);
  for (let round = 0; round < 2; round++) {
    assert.equal(await attempt(world, move), '');
    assert.equal(world.lines.filter((line) => line.startsWith('Do not prune')).length, 1);
  }
});

test('verify: Shoal has renumbered a subnet and a port → both are reported', async () => {
  const port = { ...hostPort, PublishMode: 'ingress', PublishedPort: 30_001 };
  const world = settled(1, [specOf('web', { EndpointSpec: { Ports: [port] } })]);
  world.ports = [{ port: 30_000, protocol: 'tcp', mode: 'ingress' }];
  world.shoal.subnet = '10.0.2.0/24';
  assert.equal(await attempt(world, move), '');
  assert.deepEqual(problemsIn(await ask(world, (systems) => verifyGroups(systems, undefined))), [
    "subnets of network net: Shoal has 10.0.2.0/24 instead of Docker's 10.0.1.0/24",
    "published ports: Shoal has 30001/tcp instead of Docker's 30000/tcp",
  ]);
});
