/** Replicated and global services without data: users create, scale, update and remove them. */
import { must } from '#lib/assert';
import type { Random } from '#lib/random';
import { observedState } from '#model/base/task-state';
import {
  Annotations,
  type Node,
  NodeSpec,
  NodeSpecAvailability,
  ReplicatedService,
  type Service,
  type ServiceSpec,
  type Task,
  type TaskSpec,
  TaskState,
  UpdateNodeRequest,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { objectionTo } from '../support/placement.ts';
import {
  deploy,
  nameOf,
  remove,
  removeAll,
  servicesNamed,
  tasksOf,
  update,
} from '../support/services.ts';
import { isPaused, isUpdating, whyUnsettled } from '../support/settled.ts';
import { describe, isRunning, isWanted, taskLog } from '../support/task-log.ts';
import {
  badImages,
  crashLoop,
  describeSpec,
  goodImages,
  placement,
  publishImages,
  randomSpec,
  resources,
  restartPolicy,
  updateConfig,
  zoneLabel,
} from '../support/web-specs.ts';

const prefix = 'web';
const globalName = 'web-all';
const names = ['web1', 'web2', globalName];
/** After the faults, a user looks at the services so often. */
const repairPeriodMs = 5_000;

type Edit = (spec: ServiceSpec, random: Random) => ServiceSpec;

function withTask(spec: ServiceSpec, changes: Partial<TaskSpec>): ServiceSpec {
  return { ...spec, task: spec.task && { ...spec.task, ...changes } };
}

function withImage(spec: ServiceSpec, image: string): ServiceSpec {
  return withTask(spec, { container: spec.task?.container && { ...spec.task.container, image } });
}

const edits = {
  scale: (spec, random) => ({
    ...spec,
    replicated: spec.replicated && ReplicatedService.create({ replicas: random.integer(5) }),
  }),
  image: (spec, random) => ({
    ...withImage(spec, pick(random, random.integer(5) < 2 ? badImages : goodImages)),
    update: updateConfig(random),
  }),
  crash: (spec, random) => {
    const { image, restart, update } = crashLoop(random);
    return { ...withTask(withImage(spec, image), { restart }), update };
  },
  force: (spec) => withTask(spec, { forceUpdate: (spec.task?.forceUpdate ?? 0) + 1 }),
  settings: (spec, random) =>
    withTask(
      spec,
      pick<Partial<TaskSpec>>(random, [
        { restart: restartPolicy(random) },
        { placement: placement(random, spec.global !== undefined) },
        { resources: resources(random) },
      ]),
    ),
} satisfies Record<string, Edit>;

async function labelNode(cluster: SimCluster, random: Random): Promise<void> {
  const { id, meta, description, spec: old } = pick(random, cluster.view.node.all());
  const zone = pick(random, ['a', 'b']);
  const labels = { ...old?.annotations?.labels, [zoneLabel]: zone };
  const annotations = Annotations.create({ ...old?.annotations, labels });
  const spec = NodeSpec.create({ ...old, annotations });
  await cluster.control(random, `label ${description?.hostname} ${zoneLabel}=${zone}`, (control) =>
    control.updateNode(UpdateNodeRequest.create({ nodeId: id, nodeVersion: meta?.version, spec })),
  );
}

function operationsOf(cluster: SimCluster): Record<string, Action> {
  const onService = (
    everyMs: number,
    act: (service: Service, random: Random) => Promise<unknown>,
  ): Action => ({
    everyMs,
    run: async (random) => {
      const services = servicesNamed(cluster, prefix);
      if (services.length > 0) await act(pick(random, services), random);
    },
  });
  const editing = (everyMs: number, edit: keyof typeof edits): Action =>
    onService(everyMs, (service, random) => {
      const spec = edits[edit](must(service.spec, 'a service has a spec'), random);
      const isShort = edit === 'scale' || edit === 'force';
      return deploy(cluster, random, spec, isShort ? edit : describeSpec(spec));
    });
  return {
    deploy: { everyMs: 25_000, isAlways: true, run: (random) => deployAny(cluster, random) },
    'update image': { ...editing(12_000, 'image'), isAlways: true },
    'update to a crash loop': editing(25_000, 'crash'),
    scale: editing(12_000, 'scale'),
    'force update': editing(20_000, 'force'),
    'change service settings': editing(15_000, 'settings'),
    'roll back': onService(20_000, (service, random) =>
      update(cluster, random, `roll back ${nameOf(service)}`, service, {
        rollback: UpdateServiceRequestRollback.PREVIOUS,
      }),
    ),
    'remove service': onService(40_000, (service, random) =>
      remove(cluster, random, nameOf(service)),
    ),
    'label node': { everyMs: 15_000, run: (random) => labelNode(cluster, random) },
  };
}

async function deployAny(cluster: SimCluster, random: Random): Promise<void> {
  const name = pick(random, names);
  const spec = randomSpec(random, name, name === globalName);
  await deploy(cluster, random, spec, describeSpec(spec));
}

function fitsNowhere({ view }: SimCluster, task: Task): boolean {
  const fits = (node: Node): boolean =>
    (task.nodeId === '' || task.nodeId === node.id) &&
    node.spec?.availability === NodeSpecAvailability.ACTIVE &&
    objectionTo(view, task, node) === undefined;
  return observedState(task) === TaskState.PENDING && !view.node.all().some(fits);
}

/**
 * The spec that a user must deploy because the service cannot come to rest by itself. An update to
 * a bad image gets no help: it must end first.
 */
function repairOf(cluster: SimCluster, service: Service): ServiceSpec | undefined {
  const spec = must(service.spec, 'a service has a spec');
  const wanted = tasksOf(cluster, service.id).filter(isWanted);
  const good = { ...withImage(spec, 'web:3'), update: undefined };
  if (isUpdating(service)) {
    // Such an update would fail only after ten minutes.
    const isStuck = wanted.some((task) => fitsNowhere(cluster, task));
    return isStuck ? withTask(good, { placement: undefined, resources: undefined }) : undefined;
  }
  const keepsFailing = wanted.some((task) => badImages.includes(task.spec?.container?.image ?? ''));
  return keepsFailing || isPaused(service) ? good : undefined;
}

function start(cluster: SimCluster): Behaviour {
  publishImages(cluster);
  taskLog(cluster).onCommit((changes) => {
    for (const { task } of changes.map(({ record }) => record)) {
      const { image, healthcheck } = task.spec?.container ?? {};
      if (image !== 'web-sick:1' || healthcheck === undefined || !isRunning(task)) continue;
      cluster.fail('a task is running only after its health check has succeeded', describe(task));
    }
  });
  let repairMs = 0;
  return {
    setUp: (random) => deployAny(cluster, random),
    operations: operationsOf(cluster),
    check: () => {
      if (!cluster.isCalm || cluster.nowMs < repairMs) return;
      repairMs = cluster.nowMs + repairPeriodMs;
      for (const service of servicesNamed(cluster, prefix)) {
        const spec = repairOf(cluster, service);
        const what = `repair ${nameOf(service)}`;
        if (spec !== undefined) void update(cluster, cluster.world.random, what, service, { spec });
      }
    },
    unsettled: () =>
      servicesNamed(cluster, prefix)
        .map((service) =>
          repairOf(cluster, service) === undefined
            ? whyUnsettled(cluster, service, ({ task }) => fitsNowhere(cluster, task))
            : `${nameOf(service)} needs a repair`,
        )
        .find((problem) => problem !== undefined),
    tearDown: () => removeAll(cluster, prefix),
  };
}

export const feature: Feature = { workloadWeight: 4, mustBeSeen: [], start };
