/** Replicated services without data: users create, scale, update and remove them. */
import type { Random } from '#lib/random';
import {
  Annotations,
  ContainerSpec,
  CreateServiceRequest,
  NodeStatusState,
  RemoveServiceRequest,
  ReplicatedService,
  type Service,
  ServiceSpec,
  TaskSpec,
  TaskState,
  UpdateServiceRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';

const names = ['web1', 'web2', 'web3'];

const nameOf = (service: Service): string => service.spec?.annotations?.name ?? '';

function specOf(name: string, random: Random): ServiceSpec {
  return ServiceSpec.create({
    annotations: Annotations.create({ name }),
    task: TaskSpec.create({
      container: ContainerSpec.create({ image: `web:${pick(random, [1, 2])}` }),
    }),
    replicated: ReplicatedService.create({ replicas: random.integer(5) }),
  });
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish('web');
  const deploy = async (random: Random): Promise<void> => {
    const name = pick(random, names);
    const spec = specOf(name, random);
    const stored = cluster.view.service.all().find((service) => nameOf(service) === name);
    const what = `deploy ${name}, ${spec.replicated?.replicas} of ${spec.task?.container?.image}`;
    await cluster.control<unknown>(random, what, (control) =>
      stored === undefined
        ? control.createService(CreateServiceRequest.create({ spec }))
        : control.updateService(
            UpdateServiceRequest.create({
              serviceId: stored.id,
              serviceVersion: stored.meta?.version,
              spec,
            }),
          ),
    );
  };
  return {
    setUp: deploy,
    operations: { deploy: { everyMs: 6_000, isAlways: true, run: deploy } },
    unsettled: () => {
      const { node, service, task } = cluster.view;
      const away = node.all().find(({ status }) => status?.state !== NodeStatusState.READY);
      if (away !== undefined) return `${away.description?.hostname} is not ready`;
      for (const each of service.all()) {
        const tasks = task.all().filter(({ serviceId }) => serviceId === each.id);
        const running = tasks.filter(({ status }) => status?.state === TaskState.RUNNING).length;
        const wanted = each.spec?.replicated?.replicas;
        if (wanted !== undefined && running !== wanted)
          return `${nameOf(each)} runs ${running} of ${wanted} tasks`;
      }
      return undefined;
    },
    tearDown: async () => {
      for (const service of cluster.view.service.all()) {
        await cluster.control(cluster.world.random, `remove ${nameOf(service)}`, (control) =>
          control.removeService(RemoveServiceRequest.create({ serviceId: service.id })),
        );
      }
    },
    leftover: () => {
      if (cluster.view.task.size > 0) return `${cluster.view.task.size} tasks are stored`;
      const host = cluster.hosts.find(({ runtime }) => runtime.containerFacts.length > 0);
      return host && `${host.name} has a container`;
    },
  };
}

export const feature: Feature = { mustBeSeen: [], start };
