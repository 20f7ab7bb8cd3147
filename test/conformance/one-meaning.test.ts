/** Options of `docker run` and of services that mean the same must give equal containers. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { containerRequest } from '#agent/task/executor/container-request';
import { mergeHealthcheck } from '#machine/containers/health';
import { containerRequestOf, recordOf } from '#machine/containers/standalone/creation';
import { templateContextOf } from '#model/templates/expand';
import { Driver, Network, NetworkAttachment, NodeDescription, Task } from '#proto/gen/swarm';
import { createRequestOf } from '#services/daemon/api/convert/run/create';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';

interface Case {
  /** In the body of `POST /containers/create`. */
  readonly run: { readonly [key: string]: unknown; readonly HostConfig?: object };
  /** In `POST /services/create`: fields of ContainerSpec, and of Resources.Limits. */
  readonly service: object;
  readonly limits?: object;
}

const check = { Test: ['CMD', 'true'], Interval: 3e9, Retries: 2 };
const nofile = [{ Name: 'nofile', Soft: 5, Hard: 6 }];
const cases: Readonly<Record<string, Case>> = {
  hostname: { run: { Hostname: 'db' }, service: { Hostname: 'db' } },
  user: { run: { User: '1:2' }, service: { User: '1:2' } },
  'working directory': { run: { WorkingDir: '/x' }, service: { Dir: '/x' } },
  environment: { run: { Env: ['A=1'] }, service: { Env: ['A=1'] } },
  command: { run: { Cmd: ['a', 'b'] }, service: { Args: ['a', 'b'] } },
  entrypoint: { run: { Entrypoint: ['sh'] }, service: { Command: ['sh'] } },
  'stop signal': { run: { StopSignal: 'SIGINT' }, service: { StopSignal: 'SIGINT' } },
  'health check': { run: { Healthcheck: check }, service: { Healthcheck: check } },
  labels: { run: { Labels: { a: 'b' } }, service: { Labels: { a: 'b' } } },
  memory: {
    run: { HostConfig: { Memory: 2 ** 26 } },
    service: {},
    limits: { MemoryBytes: 2 ** 26 },
  },
  processors: { run: { HostConfig: { NanoCpus: 5e8 } }, service: {}, limits: { NanoCPUs: 5e8 } },
  processes: { run: { HostConfig: { PidsLimit: 9 } }, service: {}, limits: { Pids: 9 } },
  groups: { run: { HostConfig: { GroupAdd: ['7'] } }, service: { Groups: ['7'] } },
  'read-only root': { run: { HostConfig: { ReadonlyRootfs: true } }, service: { ReadOnly: true } },
  init: { run: { HostConfig: { Init: true } }, service: { Init: true } },
  ulimits: { run: { HostConfig: { Ulimits: nofile } }, service: { Ulimits: nofile } },
  sysctls: { run: { HostConfig: { Sysctls: { a: '1' } } }, service: { Sysctls: { a: '1' } } },
  capabilities: {
    run: { HostConfig: { CapAdd: ['NET_ADMIN'], CapDrop: ['CHOWN'] } },
    service: { CapabilityAdd: ['NET_ADMIN'], CapabilityDrop: ['CHOWN'] },
  },
  'no new privileges': {
    run: { HostConfig: { SecurityOpt: ['no-new-privileges'] } },
    service: { Privileges: { NoNewPrivileges: true } },
  },
  'without AppArmor': {
    run: { HostConfig: { SecurityOpt: ['apparmor=unconfined', 'label=disable'] } },
    service: { Privileges: { AppArmor: { Mode: 'disabled' } } },
  },
  'oom score': { run: { HostConfig: { OomScoreAdj: 5 } }, service: { OomScoreAdj: 5 } },
  nothing: { run: {}, service: {} },
};

const image = 'web:1';
const node = NodeDescription.create({ hostname: 'node1' });

function byRun({ HostConfig, ...config }: Case['run']): object {
  const request = createRequestOf({ Image: image, ...config, HostConfig: HostConfig ?? {} }, 'x', {
    image: undefined,
    cgroupVersion: '2',
  });
  const info = { name: image, volumes: [], healthcheck: undefined } as never;
  const options = { dataRoot: '/d', nodeHostname: () => 'node1' } as never;
  return plain(
    containerRequestOf(recordOf('id', 'x', request, options), request, info, [], options),
  );
}

function byService({ service, limits = {} }: Case, network = ''): object {
  const body = {
    Name: 'web',
    TaskTemplate: { ContainerSpec: { Image: image, ...service }, Resources: { Limits: limits } },
  };
  const spec = serviceSpec.decode(body, '').task;
  assert.ok(spec?.container);
  const driverState = Driver.create({ name: network });
  const attachment = NetworkAttachment.create({ network: Network.create({ driverState }) });
  const task = Task.create({ id: 't', spec, networks: network === '' ? [] : [attachment] });
  const context = templateContextOf(task, node);
  const { container } = spec;
  const healthcheck = mergeHealthcheck(container.healthcheck, undefined);
  return plain(
    containerRequest(task, container, { image, healthcheck, context, mounts: [], netnsPath: '' }),
  );
}

/**
 * The request without fields that always differ: name, namespace, mounts, and the swarm's parts.
 */
function plain(request: object): object {
  const {
    id: _,
    name: __,
    netnsPath: ___,
    mounts: ____,
    isRestartable: _____,
    replica: ______,
    stack: _______,
    ...rest
  } = request as Record<string, unknown>;
  const labels = Object.entries((rest.labels ?? {}) as object).filter(
    ([name]) => !name.startsWith('com.docker.swarm'),
  );
  const hostname = ['db', 'node1'].find((known) => known === rest.hostname) ?? 'short id';
  return { ...rest, hostname, labels: Object.fromEntries(labels) };
}

describe('one meaning per option', () => {
  for (const [name, each] of Object.entries(cases)) {
    it(`${name} → equal containers`, () => {
      assert.deepEqual(byRun(each.run), byService(each));
    });
  }

  it('host network → hostname of the node in both', () => {
    const run = { HostConfig: { NetworkMode: 'host' } };
    const { hostname } = byRun(run) as { readonly hostname: string };
    assert.equal(hostname, 'node1');
    assert.deepEqual(byRun(run), byService({ run, service: {} }, 'host'));
  });
});
