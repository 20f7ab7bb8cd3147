import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import {
  ConfigReference,
  ContainerSpec,
  ContainerSpecDNSConfig,
  ContainerSpecUlimit,
  EndpointSpec,
  FileTarget,
  GenericResource,
  Mount,
  NetworkAttachmentConfig,
  PortConfig,
  PortConfigPublishMode,
  ResourceRequirements,
  Resources,
  SecretReference,
  TaskSpec,
} from '#proto/gen/swarm';
import { hasSameHostPorts, makesSameContainer } from './container-identity.ts';

const taskOf = (container: Partial<ContainerSpec>, task: Partial<TaskSpec> = {}): TaskSpec =>
  TaskSpec.create({ container: ContainerSpec.create({ image: 'a', ...container }), ...task });
const dns = (init: Partial<ContainerSpecDNSConfig>): Partial<ContainerSpec> => ({
  dnsConfig: ContainerSpecDNSConfig.create(init),
});

describe('identity of containers: lists', () => {
  test('any order of the lists that clients sort or shuffle → the same container', async () => {
    const names = ['a', 'b', 'c', 'd'];
    const specOf = (order: readonly string[]): [TaskSpec, EndpointSpec] => {
      const files = order.map((name) => ({ file: FileTarget.create({ name }) }));
      const generic = order.map((kind) =>
        GenericResource.create({ discreteResourceSpec: { kind, value: 1 } }),
      );
      const container = {
        mounts: order.map((name) => Mount.create({ target: `/${name}` })),
        ulimits: order.map((name) => ContainerSpecUlimit.create({ name })),
        secrets: files.map((file) => SecretReference.create(file)),
        configs: files.map((file) => ConfigReference.create(file)),
        env: order.map((name) => `${name}=1`),
        hosts: order.map((name) => `::${name} ${name}`),
        ...{ groups: order, capabilityAdd: order, capabilityDrop: order },
        ...dns({ options: order }),
      };
      const task = {
        networks: [NetworkAttachmentConfig.create({ target: 'n', aliases: order })],
        resources: ResourceRequirements.create({ reservations: Resources.create({ generic }) }),
      };
      const publishMode = PortConfigPublishMode.HOST;
      const ports = order.map((name) =>
        PortConfig.create({ publishMode, targetPort: name.charCodeAt(0) }),
      );
      return [taskOf(container, task), EndpointSpec.create({ ports })];
    };
    const [task, endpoint] = specOf(names);
    await fc.assert(
      fc.property(fc.shuffledSubarray(names, { minLength: 3 }), (order) => {
        const [other, ports] = specOf(order);
        const isWhole = order.length === names.length;
        assert.equal(makesSameContainer(task, other), isWhole);
        assert.equal(hasSameHostPorts(endpoint, ports), isWhole);
      }),
      { seed: 1, numRuns: 40 },
    );
  });

  const pairs: readonly [boolean, Partial<ContainerSpec>, Partial<ContainerSpec>][] = [
    [true, { image: 'library/a' }, { image: 'a:latest' }],
    [true, { image: 'index.docker.io/library/a:1' }, { image: 'a:1' }],
    [false, { image: 'example.com/library/a' }, { image: 'example.com/a' }],
    [true, { env: ['A=1', 'A=2'] }, { env: ['A=2'] }],
    [false, { env: ['A=1', 'A=2'] }, { env: ['A=2', 'A=1'] }],
    [false, { labels: { a: '' } }, { labels: {} }],
    [false, { env: ['A'] }, { env: ['A='] }],
    [true, { capabilityAdd: ['net_admin'] }, { capabilityAdd: ['CAP_NET_ADMIN'] }],
    [true, { capabilityDrop: ['KILL', 'all'] }, { capabilityDrop: ['ALL'] }],
    [true, { hosts: ['::1  a', '::1 a'] }, { hosts: ['::1 a'] }],
    [false, { hosts: ['::1 a', '::2 a'] }, { hosts: ['::2 a', '::1 a'] }],
    [false, { args: ['a', 'b'] }, { args: ['b', 'a'] }],
    [true, dns({ nameservers: ['::1', '::1'] }), dns({ nameservers: ['::1'] })],
    [false, dns({ nameservers: ['::1', '::2'] }), dns({ nameservers: ['::2', '::1'] })],
    [false, dns({ search: ['a', 'b'] }), dns({ search: ['b', 'a'] })],
    [false, dns({ options: ['ndots:1', 'ndots:2'] }), dns({ options: ['ndots:2', 'ndots:1'] })],
  ];
  for (const [isSame, left, right] of pairs) {
    const texts = [left, right].map((one) => JSON.stringify(Object.values(one)));
    test(`${texts.join(' and ')} → ${isSame ? 'the same' : 'another'} container`, () =>
      assert.equal(makesSameContainer(taskOf(left), taskOf(right)), isSame));
  }

  test('another order of networks → another container, whose interfaces have other names', () => {
    const networks = ['a', 'b'].map((target) => NetworkAttachmentConfig.create({ target }));
    const reversed = taskOf({}, { networks: networks.toReversed() });
    assert.equal(makesSameContainer(taskOf({}, { networks }), reversed), false);
  });
});
