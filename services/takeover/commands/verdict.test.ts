/** `check` and `plan` read Docker's stored state and `move` reads its API, but they must agree. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import * as gen from '#proto/gen/swarm';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import { differs } from '#services/daemon/takeover/findings';
import { runs } from '#test/support/runs';
import { convertState } from '../import/convert.ts';
import {
  container,
  inventory,
  node,
  overlay,
  service,
  swarm,
  task,
} from '../import/testing/docker-swarm.ts';
import { obstacleText } from '../move/obstacles.ts';
import { assertRunsIn, attempt, type Command, move, shop, undo } from '../move/testing/shop.ts';
import { nodeIds, specOf, World } from '../move/testing/world.ts';
import { renderCheck } from './check.ts';
import { renderPlan } from './plan.ts';
import type { Survey } from './survey.ts';
import { verdictOf } from './verdict.ts';

const down = { status: gen.NodeStatus.create({ state: gen.NodeStatusState.DOWN }) };

function stateOf(text: string): gen.TaskState {
  return gen.TaskState[text.toUpperCase() as keyof typeof gen.TaskState];
}

/** What Docker would have stored. The network `net` makes one group of everything. */
function storedState({ docker }: World): gen.StoreSnapshot {
  const services = docker.services.map(({ id, spec }) => {
    const TaskTemplate = { ...spec.TaskTemplate, Networks: [{ Target: 'net' }] };
    return { ...service(id), spec: serviceSpec.decode({ ...spec, TaskTemplate }, '') };
  });
  const tasks = services.flatMap((stored) =>
    docker.tasks
      .filter((one) => one.service.id === stored.id)
      .map(({ id, slot, nodeId, state, desired }) => ({
        ...task(stored, slot, nodeId, stateOf(state)),
        id,
        desiredState: stateOf(desired),
      })),
  );
  const nodes = docker.nodes.map(({ id, isUp, availability }) => {
    const { ACTIVE, PAUSE } = gen.NodeSpecAvailability;
    const spec = gen.NodeSpec.create({ availability: availability === 'active' ? ACTIVE : PAUSE });
    return node(id, { spec, ...(isUp ? {} : down) });
  });
  return swarm({ services, tasks, nodes, networks: [overlay('net', 4097)] });
}

/** The group always has its container on w1, so w1 has always told about it. */
function answers({ docker, shoal, silent }: World, nodeId: string): boolean {
  const isDown = [...docker.nodes, ...shoal.nodes].some(({ id, isUp }) => id === nodeId && !isUp);
  return nodeId === 'w1' || !(isDown || silent.has(nodeId));
}

/** A move whose survey lacks the nodes that do not answer. */
function moveIn(world: World): Command {
  return (systems) =>
    move({
      ...systems,
      survey: async (fixed) => {
        const survey = await systems.survey(fixed);
        const known = [...survey.inventories].filter(([id]) => answers(world, id));
        return { ...survey, inventories: new Map(known) };
      },
    });
}

function surveyOf(world: World): Survey {
  const tool = container('tool', { swarmNetworks: ['net'] });
  const inventories = nodeIds
    .filter((id) => answers(world, id))
    .map((id) =>
      inventory(id, { ...world.contents.dockerTasks(id), containers: id === 'w1' ? [tool] : [] }),
    );
  const shoal = { nodes: world.shoal.nodesJson(), silent: world.silent, clashes: [] };
  return { docker: storedState(world), inventories, unexamined: [], records: [], shoal };
}

function troubledWorld(seed: number): World {
  const world = new World(seed, []);
  const { random, docker, shoal } = world;
  const oneIn = (bound: number): boolean => random.integer(bound) === 0;
  for (const spec of [specOf('web'), ...shop.filter(() => oneIn(3))]) {
    const Constraints = nodeIds.filter(() => oneIn(4)).map((id) => `node.id!=${id}`);
    const TaskTemplate = { ...spec.TaskTemplate, Placement: { Constraints } };
    docker.deploy({ ...spec, TaskTemplate, Labels: oneIn(12) ? { 'moved-to-shoal': '' } : {} });
  }
  const isRebuilt = oneIn(3);
  if (isRebuilt) world.contents.images.set('w1', [{ id: 'old', references: ['queue'], bytes: 0 }]);
  for (let round = 0; round < 2; round++) {
    for (const one of docker.nodes) {
      if (oneIn(8)) one.isUp = false;
      if (oneIn(8)) one.availability = 'pause';
    }
    world.pass(6_000);
  }
  // The tag of a service with data is built again on one node.
  if (isRebuilt) world.contents.images.set('w1', [{ id: 'new', references: ['queue'], bytes: 0 }]);
  for (const [index, one] of shoal.nodes.entries()) {
    if (oneIn(docker.nodes[index]?.isUp ? 10 : 2)) one.isUp = false;
    if (one.id !== 'w1' && oneIn(10)) world.silent.set(one.id, 'no answer');
  }
  return world;
}

test('check: any nodes and services → reports what move refuses before it stops anything, and no more', async () => {
  const seen: string[] = [];
  for (let seed = 1; seed <= runs(240); seed++) {
    const world = troubledWorld(seed);
    const found = surveyOf(world);
    const { findings } = convertState(found.docker, found.inventories);
    world.blockers = findings.filter(({ Refuses }) => Refuses);
    const message = await attempt(world, moveIn(world), (call) =>
      call === 'save leaving-docker' ? 'is killed' : 'passes',
    );
    const reasons = message.replace(/^group shop cannot move:\s+/, '').split('\n  ');
    const refused = message === 'killed' ? [] : reasons;
    const verdict = verdictOf(found);
    const reported = verdict.findings.filter(({ Refuses }) => Refuses);
    assert.deepEqual(new Set(reported.map(obstacleText)), new Set(refused), `seed ${seed}`);
    assert.equal(verdict.isBlocked, refused.length > 0, `seed ${seed}`);
    seen.push(message);
  }
  for (const kind of [/^killed$/m, /is down in Docker/, /has not joined/, /different images/]) {
    assert.match(seen.join('\n'), kind);
  }
});

test('move: a node that is down has had no task → it blocks only while Shoal would use it', async () => {
  const specs = [specOf('db', {}, 'data')];
  const world = new World(1, specs);
  must(world.docker.nodes.at(-1), 'w2 exists').isUp = false;
  world.pass(3_000);
  assert.match(await attempt(world, moveIn(world)), /node w2: It is down in Docker/);
  must(world.shoal.nodes.at(-1), 'w2 exists').isUp = false;
  assert.equal(await attempt(world, moveIn(world)), '');
  assertRunsIn(world, 'shoal', specs);
  assert.equal(await attempt(world, undo), '');
  assertRunsIn(world, 'docker', specs);
});

function beforeStart(parts: Partial<gen.StoreSnapshot>): Survey {
  return { docker: swarm(parts), inventories: [], unexamined: [], records: undefined };
}

test('check and plan: a node is down → it blocks the groups whose tasks may still run there', () => {
  const [mon, web] = [service('mon'), service('web')];
  const parts = { services: [mon, web], nodes: [node('n1'), node('n2', down)] };
  for (const state of [gen.TaskState.RUNNING, gen.TaskState.ORPHANED]) {
    const found = beforeStart({ ...parts, tasks: [task(mon, 1, 'n1'), task(web, 1, 'n2', state)] });
    assert.match(renderCheck(found, undefined).text, /Blocks:\n {2}node n2\n.* down in Docker/);
    const { text, isBlocked } = renderPlan(found, undefined);
    assert.ok(isBlocked);
    assert.deepEqual(text.match(/^\d\. .*|BLOCKED BY.*/gm), [
      '1. mon',
      '2. web',
      'BLOCKED BY     node n2',
    ]);
  }
  const { text, isBlocked } = renderCheck(beforeStart(parts), undefined);
  assert.ok(!isBlocked);
  assert.match(text, /node n2\n.* Groups can move without it/);
});

test('check: a replica with a volume of its own has a number above the count → blocks', () => {
  const queue = service('queue', { volumes: ['queue{{.Task.Slot}}'] });
  const found = beforeStart({ services: [queue], tasks: [task(queue, 3, 'n1')] });
  assert.match(renderCheck(found, undefined).text, /Blocks:.*`docker service scale queue=3`/s);
});

test('check: a move would delete a volume → blocks, unless the flag of that move is given', () => {
  const finding = { ...differs({ kind: 'service', name: 'db' }, 'p', 'r'), DeletesVolume: true };
  const inventories = [inventory('n1', { findings: [finding] })];
  const found = { ...beforeStart({ services: [service('db')] }), inventories };
  assert.equal(verdictOf(found).groups[0]?.blockers.length, 1);
  assert.ok(!verdictOf({ ...found, discardsVolumes: true }).isBlocked);
});

test('check and plan --format json: a blocker → has the same fields in both', () => {
  const finding = {
    ...differs({ kind: 'service', name: 'db' }, 'p', 'r', 'data'),
    DeletesVolume: true,
  };
  const inventories = [inventory('n1', { findings: [finding] })];
  const found = { ...beforeStart({ services: [service('db')] }), inventories };
  const json = {
    ...{ severity: 'blocks', kind: 'service', name: 'db', nodeId: 'n1' },
    ...{ deletesData: true, harm: 'data', problem: 'p', remedy: 'r' },
  };
  assert.deepEqual(JSON.parse(renderCheck(found, 'json').text).findings, [json]);
  assert.deepEqual(JSON.parse(renderPlan(found, 'json').text).groups[0].blockers, [json]);
});
