/**
 * Specs that managers treat as the same container give the same request to the runtime of a node.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { containerRequest } from '#agent/task/executor/container-request';
import { builtInDefaults } from '#machine/containers/defaults';
import { templateContextOf } from '#model/templates/expand';
import { makesSameContainer } from '#model/updates/container-identity';
import { BoolValue, Duration, Int64Value } from '#proto/gen/google';
import {
  ContainerSpec,
  ContainerSpecPullOptions,
  ContainerSpecUlimit,
  Driver,
  Privileges,
  ResourceRequirements,
  Resources,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';

const digest = `sha256:${'a'.repeat(64)}`;
/** Changes a single field, because with more changes hardly any two specs would be the same. */
const anyOf = <T extends object>(values: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.oneof(
    ...Object.entries(values).map(([key, value]) =>
      (value as fc.Arbitrary<unknown>).map((v) => ({ [key]: v }) as Partial<T>),
    ),
  );

const containerChange = anyOf<Partial<ContainerSpec>>({
  image: fc.constantFrom(`web:1@${digest}`, `web:2@${digest}`, 'web:1', 'web:2'),
  env: fc.constantFrom([], ['A=1'], ['A=2']),
  labels: fc.constantFrom({}, { a: '1' }),
  args: fc.constantFrom([], ['sh']),
  hostname: fc.constantFrom('', 'web'),
  tty: fc.boolean(),
  init: fc.constantFrom(undefined, BoolValue.create(), BoolValue.create({ value: true })),
  stopSignal: fc.constantFrom('', 'SIGINT'),
  stopGracePeriod: fc.constantFrom(undefined, Duration.create({ seconds: 9 })),
  pullOptions: fc.constantFrom(undefined, ContainerSpecPullOptions.create()),
  privileges: fc.constantFrom(
    undefined,
    Privileges.create(),
    Privileges.create({ noNewPrivileges: true }),
  ),
  ulimits: fc.constantFrom([], [ContainerSpecUlimit.create({ name: 'nofile', hard: 9 })]),
  capabilityAdd: fc.constantFrom([], ['CAP_NET_ADMIN']),
  pidsLimit: fc.constantFrom(0, 5),
  oomScoreAdj: fc.constantFrom(0, 5),
});
const logChange = fc.constantFrom(
  undefined,
  Driver.create(),
  Driver.create({ name: 'local', options: { tag: 'x' } }),
  Driver.create({ options: { 'max-size': '-1' } }),
  Driver.create({ options: { 'max-size': '5m' } }),
  Driver.create({ name: 'json-file' }),
  Driver.create({ name: 'none' }),
);
const resourcesChange = anyOf<Partial<ResourceRequirements>>({
  limits: fc.constantFrom(undefined, Resources.create(), Resources.create({ memoryBytes: 9 })),
  reservations: fc.constantFrom(undefined, Resources.create({ memoryBytes: 5 })),
  swapBytes: fc.constantFrom(undefined, Int64Value.create(), Int64Value.create({ value: 3 })),
});

/**
 * The request without fields that do not identify a container: the image, which has many names, and
 * the stop timeout, which only matters for containers without a task. The node has a default log
 * driver of its own.
 */
function requestOf(spec: TaskSpec): unknown {
  const task = Task.create({ id: 't', serviceId: 's', slot: 1, spec });
  const {
    image: _,
    imageText: __,
    stopGraceMs: ___,
    ...request
  } = containerRequest(task, spec.container ?? ContainerSpec.create(), {
    image: '',
    healthcheck: undefined,
    context: templateContextOf(task, undefined),
    mounts: [],
    netnsPath: '/ns',
    defaults: { ...builtInDefaults, log: { name: 'syslog', options: {} } },
  });
  return request;
}

describe('identity of containers', () => {
  it('two specs → same container if and only if their requests are equal', async () => {
    const base = ContainerSpec.create({ image: `web:1@${digest}` });
    await fc.assert(
      fc.property(containerChange, resourcesChange, logChange, (change, resources, logDriver) => {
        const left = TaskSpec.create({ container: base });
        const right = TaskSpec.create({
          container: { ...base, ...change },
          resources: ResourceRequirements.create(resources),
          logDriver,
        });
        const isSameImage = (change.image ?? base.image).endsWith(digest);
        let isSameRequest = isSameImage;
        try {
          assert.deepEqual(requestOf(left), requestOf(right));
        } catch {
          isSameRequest = false;
        }
        assert.equal(makesSameContainer(left, right), isSameRequest);
      }),
      { seed: 1, numRuns: runs(500) },
    );
  });
});
