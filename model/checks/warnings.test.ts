import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ContainerSpec,
  Driver,
  IPAMOptions,
  Mount,
  MountType,
  MountVolumeOptions,
  NetworkAttachmentConfig,
  NetworkSpec,
  Placement,
  ResourceRequirements,
  Resources,
  RestartPolicy,
  RestartPolicyRestartCondition,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
  UpdateConfigUpdateOrder,
} from '#proto/gen/swarm';
import { durationOfMs } from '../base/time.ts';
import { isEncrypted, normalizeOptions } from '../network/network.ts';
import { networkWarnings, serviceWarnings } from './warnings.ts';

const placed = (constraint: string): Partial<TaskSpec> => ({
  placement: Placement.create({ constraints: [constraint] }),
});
const restarted = (maxAttempts: number, windowMs: number, delayMs: number): Partial<TaskSpec> => ({
  restart: RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    maxAttempts,
    window: durationOfMs(windowMs),
    delay: durationOfMs(delayMs),
  }),
});
const limited = (limit: number, reserved: number): Partial<TaskSpec> => ({
  resources: ResourceRequirements.create({
    limits: Resources.create({ memoryBytes: limit }),
    reservations: Resources.create({ memoryBytes: reserved }),
  }),
});

const logDriver = Driver.create({ options: { tag: 'x', 'cache-max-size': '1m' } });
const networks = [NetworkAttachmentConfig.create({ driverAttachmentOpts: { mtu: '9' } })];
const driverConfig = Driver.create({ name: 'local', options: { size: '1' } });
const volumeOptions = MountVolumeOptions.create({ driverConfig });
const withVolume = (volumeOptions: MountVolumeOptions): ContainerSpec =>
  ContainerSpec.create({
    mounts: [Mount.create({ type: MountType.VOLUME, source: 'data', target: '/d', volumeOptions })],
  });
const container = withVolume(volumeOptions);
const ofDriver = (name: string): Partial<TaskSpec> => ({
  container: withVolume(MountVolumeOptions.create({ driverConfig: Driver.create({ name }) })),
});

describe('service warnings', () => {
  const cases: [string, Partial<TaskSpec>, RegExp | undefined][] = [
    ['a role that no node has', placed('node.role==boss'), /manager or worker, never boss/],
    ['a key that no node has', placed('node.lables.zone==a'), /nodes have no node\.lables\.zone/],
    ['an address that is none', placed('node.ip==here'), /here is not an IP address/],
    ['a label', placed('node.labels.zone==a'), undefined],
    ['a role', placed('node.role != Manager'), undefined],
    ['more attempts than fit into the window', restarted(2, 2_000, 3_000), /at least 6s/],
    ['attempts that fit into the window', restarted(2, 6_000, 3_000), undefined],
    ['attempts without a window', restarted(2, 0, 3_000), undefined],
    [
      'attempts without restarts',
      { restart: RestartPolicy.create({ maxAttempts: 3 }) },
      /does nothing with restart-condition none/,
    ],
    ['a limit below the reservation', limited(5, 6), /limit-memory is below/],
    ['a limit above the reservation', limited(6, 5), undefined],
    ['a log option without effect', { logDriver }, /log option "cache-max-size" does nothing/],
    ['an option for its place on a network', { networks }, /driver option "mtu" of a service's/],
    ['a volume with a size', { container }, /option size of volume data does nothing/],
    ['a volume of a plugin', ofDriver('glusterfs'), undefined],
    ['a volume of driver local', ofDriver('local'), undefined],
    ['a volume of the default driver', ofDriver(''), undefined],
  ];
  for (const [name, task, expected] of cases) {
    it(`${name} → ${expected === undefined ? 'none' : 'a warning'}`, () => {
      const warnings = serviceWarnings(ServiceSpec.create({ task: TaskSpec.create(task) }));
      if (expected === undefined) assert.deepEqual(warnings, []);
      else assert.match(warnings.join('\n'), expected);
    });
  }

  const options: [Record<string, string>, RegExp | undefined][] = [
    [{ colour: 'red' }, /"colour" does nothing: overlay networks know/],
    [{ encrypted: 'false' }, /is encrypted, although the option says "false"/],
    [{ encrypted: 'yes' }, undefined],
  ];
  for (const [given, expected] of options) {
    it(`network with ${JSON.stringify(given)} → ${expected === undefined ? 'none' : 'a warning'}`, () => {
      const spec = NetworkSpec.create({ driverConfig: Driver.create({ options: given }) });
      assert.ok(isEncrypted(normalizeOptions(spec)) || !('encrypted' in given));
      if (expected === undefined) assert.deepEqual(networkWarnings(spec), []);
      else assert.match(networkWarnings(spec).join('\n'), expected);
    });
  }

  it('network with an option for its address driver → a warning', () => {
    const ipam = IPAMOptions.create({ driver: Driver.create({ options: { pool: 'x' } }) });
    assert.match(networkWarnings(NetworkSpec.create({ ipam })).join(), /"pool" does nothing/);
  });
});

it('service warnings: start-first with a volume → only if the tasks can write to it', () => {
  const first = UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST });
  const warningsOf = (readonly: boolean, orders: Partial<ServiceSpec>): string => {
    const mounts = [Mount.create({ type: MountType.VOLUME, source: 'db', target: '/d', readonly })];
    const task = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
    return serviceWarnings(ServiceSpec.create({ task, ...orders })).join();
  };
  assert.match(warningsOf(false, { update: first }), /update and rollback order .* write to db at/);
  assert.match(warningsOf(false, { rollback: first }), /the rollback order .* write to db at/);
  assert.equal(warningsOf(true, { update: first }) + warningsOf(false, {}), '');
});
