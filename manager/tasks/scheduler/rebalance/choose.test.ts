import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  Node,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  Placement,
  ResourceRequirements,
  Resources,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { NodeSet } from '../node-set.ts';
import { chooseMoves } from './choose.ts';

/** The first letter of a node's id is its zone. Each node has 100 bytes of memory. */
function nodesOf(ids: readonly string[], paused = ''): NodeSet {
  const nodes = new NodeSet();
  for (const id of ids) {
    const annotations = Annotations.create({ labels: { zone: id.charAt(0) } });
    const availability = id === paused ? NodeSpecAvailability.PAUSE : NodeSpecAvailability.ACTIVE;
    const description = NodeDescription.create({
      resources: Resources.create({ memoryBytes: 100 }),
    });
    const status = NodeStatus.create({ state: NodeStatusState.READY });
    nodes.setNode(
      Node.create({
        id,
        spec: NodeSpec.create({ annotations, availability }),
        status,
        description,
      }),
    );
  }
  return nodes;
}

function place(nodes: NodeSet, id: string, counts: readonly number[], spec: TaskSpec): Service {
  const nodeIds = [...nodes.all()].flatMap((info, index) => Array(counts[index]).fill(info.id));
  const status = TaskStatus.create({ state: TaskState.RUNNING });
  const base = Task.create({ serviceId: id, spec, status, desiredState: TaskState.RUNNING });
  for (const [slot, nodeId] of nodeIds.entries())
    nodes.setTask({ ...base, id: `${id}.${slot}`, slot, nodeId });
  return Service.create({ id, spec: ServiceSpec.create({ task: spec }) });
}

function spreadOf(nodes: NodeSet, { id }: Service): number[] {
  return [...nodes.all()].map((info) => info.activeOf(id));
}

/** Makes the moves, and returns their number. */
function move(nodes: NodeSet, service: Service, count: number): number {
  const all = (): Task[] => [...nodes.all()].flatMap((info) => [...info.tasks()]);
  const before = new Set(all());
  const tasks = all().filter(({ serviceId }) => serviceId === service.id);
  const moves = chooseMoves({ service, tasks, underWay: [], avoided: [], nowMs: 0 }, nodes, count);
  assert.ok(all().length === before.size && all().every((task) => before.has(task)));
  for (const { taskId, fromNodeId, toNodeId } of moves) {
    nodes.setTask({
      ...must(nodes.get(fromNodeId)?.task(taskId), 'it is there'),
      nodeId: toNodeId,
    });
  }
  return moves.length;
}

function placed(placement: Partial<Placement>): TaskSpec {
  return TaskSpec.create({ placement: Placement.create(placement) });
}

const plain = TaskSpec.create();
const byZone = placed({ preferences: [{ spread: { spreadDescriptor: 'node.labels.zone' } }] });
const reservations = Resources.create({ memoryBytes: 60 });
const large = TaskSpec.create({ resources: ResourceRequirements.create({ reservations }) });

describe('chooseMoves', () => {
  const cases: [string, TaskSpec, number[], number[], string?][] = [
    ['an empty node', plain, [5, 4, 0], [3, 3, 3]],
    ['a difference of one', plain, [2, 1, 1], [2, 1, 1]],
    ['a constraint', placed({ constraints: ['node.labels.zone==a'] }), [6, 0, 0], [3, 3, 0]],
    ['a limit per node', placed({ maxReplicas: 1 }), [6, 0, 0], [4, 1, 1]],
    ['memory for one task', large, [6, 0, 0], [4, 1, 1]],
    ['an empty zone', byZone, [4, 4, 0], [2, 2, 4]],
    ['even zones with uneven nodes', byZone, [4, 0, 4], [2, 2, 4]],
    ['the empty node is paused', plain, [6, 0, 0], [3, 0, 3], 'a2'],
    ['the full node is paused', plain, [6, 2, 0], [6, 1, 1], 'a1'],
  ];
  for (const [situation, spec, before, after, paused] of cases) {
    test(`${situation}: ${before} → ${after}`, () => {
      const nodes = nodesOf(['a1', 'a2', 'b1'], paused);
      const service = place(nodes, 'web', before, spec);
      move(nodes, service, 100);
      assert.deepEqual(spreadOf(nodes, service), after);
    });
  }

  test('any services in turn → the moves end, with even zones and nodes', () => {
    const isEven = (counts: readonly number[]): boolean =>
      Math.max(...counts) - Math.min(...counts) <= 1;
    const sum = (counts: readonly number[]): number => counts.reduce((a, b) => a + b);
    for (let seed = 0; seed < 60; seed++) {
      const random = seededRandom(seed);
      const ids = ['a1', 'a2', 'a3', 'b1', 'b2', 'c1'];
      const nodes = nodesOf(ids);
      const services = [plain, byZone, plain, byZone].map((spec, index) =>
        place(
          nodes,
          `s${index}`,
          ids.map(() => random.integer(2) * random.integer(6)),
          spec,
        ),
      );
      for (
        let round = 0;
        services.some((one) => move(nodes, one, 1 + random.integer(4)) > 0);
        round++
      ) {
        assert.ok(round < 100, `seed ${seed} does not end`);
      }
      for (const service of services) {
        const spread = spreadOf(nodes, service);
        const zones = [spread.slice(0, 3), spread.slice(3, 5), spread.slice(5)];
        const groups = service.spec?.task === plain ? [spread] : [zones.map(sum), ...zones];
        assert.ok(groups.every(isEven), `seed ${seed}: ${spread}`);
      }
    }
  });
});

test('rebalance: replicas with a bind mount → those with data stay, and those with logs move', () => {
  for (const [target, moves] of [
    ['/var/lib/pg', 0],
    ['/var/log/app', 1],
  ] as const) {
    const nodes = nodesOf(['a', 'b']);
    const mounts = [Mount.create({ type: MountType.BIND, source: '/srv/app', target })];
    const spec = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
    assert.equal(move(nodes, place(nodes, 'app', [2, 0], spec), 5), moves);
  }
});
