import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stackLabel } from '#model/access/roles';
import {
  Annotations,
  ContainerSpec,
  ContainerSpecDNSConfig,
  Driver,
  HealthConfig,
  Network,
  NetworkAttachment,
  NetworkAttachmentSpec,
  NetworkSpec,
  Task,
  TaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import type { DnsClient } from '../types.ts';
import { type ClientAttachment, clientsOf } from './clients.ts';

const address = { v4: '10.240.0.5' };

function on(id: string, spec: Partial<NetworkSpec> = {}): NetworkAttachment {
  const network = Network.create({ id, spec: NetworkSpec.create(spec) });
  return NetworkAttachment.create({ network });
}

function taskOf(container: Partial<ContainerSpec> = {}): Task {
  const driverConfig = Driver.create({ name: 'bridge' });
  return Task.create({
    id: '0123456789abcdef',
    spec: TaskSpec.create({ container: ContainerSpec.create(container) }),
    networks: [on('ingress', { ingress: true }), on('n2'), on('b', { driverConfig }), on('n1')],
  });
}

function connection(containerId: string, desiredState: TaskState = TaskState.RUNNING): Task {
  const spec = TaskSpec.create({ attachment: NetworkAttachmentSpec.create({ containerId }) });
  return Task.create({ id: 'x', spec, networks: [on('extra')], desiredState });
}

function clientOf(tasks: Task[], more: Partial<ClientAttachment> = {}): DnsClient | undefined {
  const attachment = { containerId: 'c-0123456789abcdef', address, ...more };
  return clientsOf([attachment], tasks, (id) => `c-${id}`).clients.get(address.v4);
}

test('clients: the task of a rehearsal → is isolated', () => {
  assert.equal(clientOf([{ ...taskOf(), isIsolated: true }])?.isIsolated, true);
});

test('clients: a task → its networks without the gateway network and predefined ones', () => {
  assert.deepEqual(clientOf([taskOf({ hostname: 'box' })]), {
    taskId: '0123456789abcdef',
    networkIds: ['n2', 'n1'],
    aliases: ['box'],
    upstreams: [],
    service: { id: '', stack: '', checkedNames: [] },
  });
});

test('clients: a task of a stack → its service, and the names in its health check', () => {
  const healthcheck = HealthConfig.create({ test: ['CMD', 'ping', 'db'] });
  const task = { ...taskOf({ healthcheck, labels: { [stackLabel]: 'shop' } }), serviceId: 's1' };
  assert.deepEqual(clientOf([task])?.service, { id: 's1', stack: 'shop', checkedNames: ['db'] });
});

test('clients: only the service has the label of a stack → the task is of that stack', () => {
  const serviceAnnotations = Annotations.create({ labels: { [stackLabel]: 'shop' } });
  assert.equal(clientOf([{ ...taskOf(), serviceAnnotations }])?.service?.stack, 'shop');
});

test('clients: servers in the spec → used; hostname with placeholders → no alias', () => {
  const dnsConfig = ContainerSpecDNSConfig.create({ nameservers: ['10.0.0.53'] });
  const client = clientOf([taskOf({ hostname: '{{.Node.Hostname}}', dnsConfig })]);
  assert.deepEqual([client?.upstreams, client?.aliases], [['10.0.0.53'], []]);
});

test('clients: connected to another network, by its short id → has it until disconnected', () => {
  const networksWith = (state: TaskState): unknown =>
    clientOf([taskOf(), connection('c-0123456789abcdef', state)], { containerId: 'c-0123456789' })
      ?.networkIds;
  assert.deepEqual(networksWith(TaskState.RUNNING), ['n2', 'n1', 'extra']);
  assert.deepEqual(networksWith(TaskState.REMOVE), ['n2', 'n1']);
});

test('clients: standalone container → the networks of its attachments, and its own servers', () => {
  const networking = { taskId: '', nameservers: ['10.0.0.53'] };
  const client = clientOf([connection('debug')], { containerId: 'debug', networking });
  assert.deepEqual([client?.networkIds, client?.upstreams], [['extra'], ['10.0.0.53']]);
});

test('clients: container of an earlier run without a task → only its address is known', () => {
  const { addresses, clients } = clientsOf([{ containerId: 'old', address }], [], String);
  assert.deepEqual([addresses, clients.size], [[address.v4], 0]);
});
