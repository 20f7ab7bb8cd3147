/**
 * Users release new images of a service in steps, and promote, abort, label and scale it meanwhile.
 * `support/release-log.ts` judges the steps and tasks, `support/release-traffic.ts` the requests.
 */
import { must } from '#lib/assert';
import type { Random } from '#lib/random';
import {
  EndpointSpec,
  PortConfig,
  ReleaseStatusState,
  type Service,
  type ServiceSpec,
  UpdateServiceRequestRollback,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Action, Behaviour, Feature } from '../feature.ts';
import { imageOf, ReleaseLog, stepsByLabel, stepsLabel } from '../support/release-log.ts';
import {
  failingImage,
  ReleaseTraffic,
  routeHost,
  subtleImages,
} from '../support/release-traffic.ts';
import {
  deploy,
  findService,
  removeAll,
  runningContainers,
  specOf,
  update,
} from '../support/services.ts';
import { isPaused, whyUnsettled } from '../support/settled.ts';
import { taskLog } from '../support/task-log.ts';

const name = 'shop';
const routeLabel = 'shoal.route';
const crashingImage = 'shop-crash:1';
/** Users deploy it without steps. */
const repairImage = 'shop-fixed:1';
const images = ['shop:1', 'shop:2', 'shop:3', crashingImage];
const endpoint = EndpointSpec.create({
  ports: [PortConfig.create({ publishedPort: 7201, targetPort: 80 })],
});
/** After the faults, a user looks at the service so often. */
const lookPeriodMs = 5_000;
/** Without faults, tasks start and their routes are served within this time. */
const startMs = 5_000;
/** Enough for hanging requests to become overdue. */
const abortMsMax = 45_000;

function shopSpec(random: Random, image: string, replicas: number, isRouted: boolean): ServiceSpec {
  const labels = {
    [stepsLabel]: pick(random, Object.keys(stepsByLabel)),
    'shoal.release.keep': '4s',
    ...(isRouted ? { [routeLabel]: routeHost, 'shoal.release.requests': '20' } : {}),
  };
  return specOf(name, { image, replicas, labels, service: { endpoint } });
}

function labelled(
  { spec }: Pick<Service, 'spec'>,
  label: string,
  value: string,
): { spec: ServiceSpec } {
  const whole = must(spec, 'a service has a spec');
  const annotations = must(whole.annotations, 'a service has a name');
  const labels = { ...annotations.labels, [label]: value };
  return { spec: { ...whole, annotations: { ...annotations, labels } } };
}

async function promote(
  cluster: SimCluster,
  log: ReleaseLog,
  random: Random,
  service: Service,
): Promise<void> {
  const request = labelled(service, 'shoal.release.promote', `${service.release?.revision ?? 1}`);
  const takeBack = log.notePromotion(service);
  const { error } = await update(cluster, random, `promote ${name}`, service, request);
  if (error?.code === 'failed_precondition') takeBack();
}

/** Runs before the faults, which could take away the stable tasks that the judge compares with. */
async function releaseSubtleImage(
  cluster: SimCluster,
  random: Random,
  replicas: number,
): Promise<void> {
  await cluster.sleep(startMs);
  if (runningContainers(cluster, name).length < replicas) return;
  const image = pick(random, subtleImages);
  const spec = shopSpec(random, image, replicas, true);
  await deploy(cluster, random, labelled({ spec }, stepsLabel, '30%:manual').spec);
  const endMs = cluster.nowMs + abortMsMax;
  const isAborted = (): boolean =>
    findService(cluster, name)?.release?.state === ReleaseStatusState.ABORTED;
  while (!isAborted() && cluster.nowMs < endMs) await cluster.sleep(1_000);
  if (!isAborted()) cluster.fail('a canary that hangs or refuses its requests is aborted', image);
}

function operationsOf(cluster: SimCluster, log: ReleaseLog): Record<string, Action> {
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
    'release an image': act(10_000, ({ spec }, random) => {
      const isRouted = spec?.annotations?.labels[routeLabel] !== undefined;
      const image = pick(random, isRouted ? [...images, failingImage, failingImage] : images);
      const replicas = spec?.replicated?.replicas ?? 1;
      return deploy(cluster, random, shopSpec(random, image, replicas, isRouted));
    }),
    'promote a release': act(8_000, (service, random) => promote(cluster, log, random, service)),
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

/** A crashing canary needs no repair: its release must abort by itself. */
function needsRepair(log: ReleaseLog, service: Service): boolean {
  const stable = log.isHolding ? service.previousSpec : service.spec;
  return imageOf(stable?.task) === crashingImage || isPaused(service);
}

function strayContainer(cluster: SimCluster, { restoredImage }: ReleaseLog): string | undefined {
  if (restoredImage === undefined) return undefined;
  const stray = runningContainers(cluster, name).find(
    ({ taskId }) => imageOf(taskLog(cluster).get(taskId)?.task.spec) !== restoredImage,
  );
  return stray && `${stray.container.name} runs, although an abort has restored ${restoredImage}`;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish(name);
  cluster.publish('shop-fixed');
  for (const image of [failingImage, ...subtleImages]) cluster.publish(image.replace(':1', ''));
  cluster.publish('shop-crash', () => ({ exitAfterMs: 1_500, code: 1 }));
  const log = new ReleaseLog(cluster, name);
  const traffic = new ReleaseTraffic(cluster, log);
  let lookMs = 0;
  const look = (service: Service): void => {
    lookMs = cluster.nowMs + lookPeriodMs;
    const { random } = cluster.world;
    if (needsRepair(log, service))
      void deploy(cluster, random, specOf(name, { image: repairImage }));
    else if (log.isHolding) void promote(cluster, log, random, service);
  };
  return {
    setUp: async (random) => {
      const [replicas, isRouted] = [1 + random.integer(3), random.integer(3) > 0];
      await deploy(cluster, random, shopSpec(random, 'shop:1', replicas, isRouted));
      if (isRouted) await releaseSubtleImage(cluster, random, replicas);
    },
    operations: operationsOf(cluster, log),
    check: () => {
      const service = findService(cluster, name);
      if (service === undefined) return;
      traffic.check(service);
      if (cluster.isCalm && cluster.nowMs >= lookMs) look(service);
    },
    unsettled: () => {
      const service = findService(cluster, name);
      if (service === undefined) return undefined;
      if (needsRepair(log, service)) return `${name} needs a repair`;
      return whyUnsettled(cluster, service, () => false) ?? strayContainer(cluster, log);
    },
    tearDown: () => removeAll(cluster, name),
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: [
    'completed releases',
    'aborted releases',
    'stable tasks created during a release',
    'steps passed by a promotion',
    'steps passed by their time',
    'canaries that crashed during a step',
    'looks at canaries without a share',
    'releases aborted by their check',
  ],
  start,
};
