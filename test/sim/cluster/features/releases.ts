/** Users release new images of a service in steps, and promote, abort, label and scale it meanwhile. */
import { must } from '#lib/assert';
import type { Random } from '#lib/random';
import {
  ReleaseStatusState,
  type Service,
  type ServiceSpec,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { deploy, findService, removeAll, specOf, update } from '../support/services.ts';
import { isPaused, whyUnsettled } from '../support/settled.ts';
import { describe, isWanted, taskLog } from '../support/task-log.ts';

const name = 'shop';
const { HOLDING, COMPLETED, ABORTED } = ReleaseStatusState;
const allSteps = ['30%:manual', '10%:2s,50%:manual', '50%:3s,100%:2s', 'blue-green'];
const badImage = 'shop-crash:1';
/** After the faults, a user looks at the service so often. */
const lookPeriodMs = 5_000;

function imageOf(spec: ServiceSpec['task']): string {
  return spec?.container?.image ?? '';
}

function shopSpec(random: Random, image: string, replicas: number): ServiceSpec {
  const labels = { 'shoal.release': pick(random, allSteps), 'shoal.release.keep': '4s' };
  return specOf(name, { image, replicas, labels });
}

function labelled({ spec }: Service, label: string, value: string): { spec: ServiceSpec } {
  const whole = must(spec, 'a service has a spec');
  const annotations = must(whole.annotations, 'a service has a name');
  const labels = { ...annotations.labels, [label]: value };
  return { spec: { ...whole, annotations: { ...annotations, labels } } };
}

function promote(cluster: SimCluster, random: Random, service: Service): Promise<unknown> {
  const request = labelled(service, 'shoal.release.promote', `${service.release?.revision ?? 1}`);
  return update(cluster, random, `promote ${name}`, service, request);
}

function operationsOf(cluster: SimCluster): Record<string, Action> {
  const act = (
    everyMs: number,
    run: (it: Service, random: Random) => Promise<unknown>,
  ): Action => ({
    everyMs,
    isAlways: true,
    run: async (random) => {
      const service = findService(cluster, name);
      if (service !== undefined) await run(service, random);
    },
  });
  const rollback = UpdateServiceRequestRollback.PREVIOUS;
  return {
    'release an image': act(15_000, ({ spec }, random) => {
      const image = pick(random, ['shop:1', 'shop:2', 'shop:3', badImage]);
      return deploy(cluster, random, shopSpec(random, image, spec?.replicated?.replicas ?? 1));
    }),
    'promote a release': act(8_000, (service, random) => promote(cluster, random, service)),
    'abort a release': act(30_000, (service, random) =>
      update(cluster, random, `roll back ${name}`, service, { rollback }),
    ),
    'label a release': act(15_000, (service, random) =>
      update(
        cluster,
        random,
        `label ${name}`,
        service,
        labelled(service, 'at', `${cluster.nowMs}`),
      ),
    ),
    'scale a release': act(20_000, ({ spec }, random) => {
      const replicated = { replicas: 1 + random.integer(3) };
      return deploy(cluster, random, { ...must(spec, 'a service has a spec'), replicated });
    }),
  };
}

/** Remembers the stable image when the steps begin, and judges by images alone. */
function judge(cluster: SimCluster): void {
  let stable: string | undefined;
  let state: ReleaseStatusState | undefined;
  taskLog(cluster).onCommit((changes, view) => {
    const [service] = view.service.where('name', name);
    const before = state;
    state = service?.release?.state;
    if (state !== before && state === COMPLETED) cluster.count('completed releases');
    if (state !== before && state === ABORTED) cluster.count('aborted releases');
    if (service === undefined || state !== HOLDING) {
      stable = undefined;
      return;
    }
    const previous = imageOf(service.previousSpec?.task);
    stable ??= previous;
    if (previous !== stable) {
      cluster.fail('an abort restores the stable spec', `${stable} became ${previous}`);
    }
    for (const { record, before: old } of changes) {
      const { task, slot } = record;
      if (task.serviceId !== service.id || old !== undefined) continue;
      if (imageOf(task.spec) === stable) cluster.count('stable tasks created during a release');
      else if (!slot.some((it) => it !== record && isWanted(it.task))) {
        cluster.fail('a canary starts beside a stable task', describe(task));
      }
    }
  });
}

function needsRepair(service: Service): boolean {
  const isBad = imageOf(service.spec?.task) === badImage;
  return isBad || imageOf(service.previousSpec?.task) === badImage || isPaused(service);
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  cluster.publish('shop-crash', () => ({ exitAfterMs: 1_500, code: 1 }));
  judge(cluster);
  let lookMs = 0;
  return {
    setUp: async (random) => {
      await deploy(cluster, random, shopSpec(random, 'shop:1', 1 + random.integer(3)));
    },
    operations: operationsOf(cluster),
    check: () => {
      const service = cluster.isCalm ? findService(cluster, name) : undefined;
      if (service === undefined || cluster.nowMs < lookMs) return;
      lookMs = cluster.nowMs + lookPeriodMs;
      const { random } = cluster.world;
      if (needsRepair(service)) void deploy(cluster, random, specOf(name, { image: 'shop:4' }));
      else if (service.release?.state === HOLDING) void promote(cluster, random, service);
    },
    unsettled: () => {
      const service = findService(cluster, name);
      if (service !== undefined && needsRepair(service)) return `${name} needs a repair`;
      return service && whyUnsettled(cluster, service, () => false);
    },
    tearDown: () => removeAll(cluster, name),
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: ['completed releases', 'aborted releases', 'stable tasks created during a release'],
  start,
};
