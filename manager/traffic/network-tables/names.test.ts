import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { settle } from '#lib/testing/fake-clock';
import { stackLabel } from '#model/access/roles';
import { EndpointState } from '#proto/gen/shoal';
import {
  Annotations,
  ContainerSpec,
  ContainerStatus,
  NetworkAttachment,
  NetworkAttachmentConfig,
  NetworkAttachmentSpec,
  ServiceSpec,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { openAgent, withCluster } from './testing/small-cluster.ts';

const { ENDPOINT_READY } = EndpointState;
const { RUNNING } = TaskState;

describe('network tables: names', () => {
  it('task with a hostname template → expanded hostname and short container id as names', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      const names = (networkId = 'a') =>
        second.tables.get(networkId)?.endpoints.find(({ taskId }) => taskId === 't1')?.names;
      const setHostname = async (hostname: string): Promise<void> => {
        await bench.store.update((tx) => {
          const spec = TaskSpec.create({ container: ContainerSpec.create({ hostname }) });
          tx.update('task', { ...must(tx.task.get('t1'), 'created by the test'), spec });
        });
        await settle();
      };
      await setHostname('{{.Service.Name}}-{{.Task.Slot}}.{{.Node.Hostname}}');
      assert.deepEqual(names(), ['web.1.t1', 'web-1.host-n1']);
      await bench.describeNode('n1', { hostname: 'Other' });
      assert.deepEqual(names(), ['web.1.t1', 'web-1.other']);
      for (const wrong of ['{{.Nothing}}', `{{.Service.Name}}${'x'.repeat(64)}`]) {
        await setHostname(wrong);
        assert.deepEqual(names(), ['web.1.t1']);
      }
      const container = ContainerStatus.create({ containerId: 'c0ffee'.padEnd(64, '0') });
      const status = TaskStatus.create({ state: RUNNING, container });
      await bench.store.update((tx) => {
        tx.update('task', { ...must(tx.task.get('t1'), 'created by the test'), status });
      });
      await settle();
      assert.deepEqual(names(), ['web.1.t1', 'c0ffee000000']);
      await bench.store.update((tx) => {
        const withData = { ...status, container: { ...container, anonymousPaths: ['/data'] } };
        const task = must(tx.task.get('t1'), 'created by the test');
        tx.update('task', { ...task, status: withData, keptHostname: 'abc123abc123' });
      });
      await setHostname('');
      assert.deepEqual(names(), ['web.1.t1', 'c0ffee000000', 'abc123abc123']);
    });
  });

  it('alias with a template → a name of its task, not of the service', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      const setAliases = async (...aliases: string[]): Promise<void> => {
        await bench.store.update((tx) => {
          const task = must(tx.task.get('t1'), 'created by the test');
          tx.update('task', {
            ...task,
            networks: task.networks.map((network) => ({ ...network, aliases })),
          });
          const service = must(tx.service.get('web'), 'created by the test');
          const networks = [NetworkAttachmentConfig.create({ target: 'a', aliases })];
          const spec = ServiceSpec.create({ ...service.spec, task: TaskSpec.create({ networks }) });
          tx.update('service', { ...service, spec });
        });
        await settle();
      };
      const names = () => {
        const table = second.tables.get('a');
        const task = table?.endpoints.find(({ taskId }) => taskId === 't1');
        return [table?.services[0]?.aliases, task?.names];
      };
      await setAliases('Store', 'Store-{{.Task.Slot}}');
      assert.deepEqual(names(), [['store'], ['web.1.t1', 'store-1']]);
      await setAliases('store {{.Task.Slot}}');
      assert.deepEqual(names(), [[], ['web.1.t1']]);
    });
  });

  it('a service of a stack → its row has the stack, and the names that its tasks get', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      await bench.store.update((tx) => {
        const service = must(tx.service.get('web'), 'created by the test');
        const annotations = Annotations.create({ name: 'web', labels: { [stackLabel]: 'shop' } });
        const aliases = ['store', 'store-{{.Task.Slot}}'];
        const networks = [NetworkAttachmentConfig.create({ target: 'a', aliases })];
        const container = ContainerSpec.create({ hostname: 'Box' });
        const task = TaskSpec.create({ networks, container });
        const spec = ServiceSpec.create({ ...service.spec, annotations, task });
        tx.update('service', { ...service, spec });
      });
      await settle();
      const { stack, taskNames } = second.tables.get('a')?.services[0]?.compose ?? {};
      assert.deepEqual([stack, taskNames], ['shop', ['box', 'store-#']]);
    });
  });

  it('manually attached container → its name, short id and aliases as names', async () => {
    await withCluster(async (bench) => {
      const second = await openAgent(bench, 'n2');
      const containerId = 'c0ffee'.padEnd(64, '0');
      const network = must(bench.store.view.network.get('a'), 'created by the test');
      const task = Task.create({
        id: 'x1',
        nodeId: 'n2',
        annotations: Annotations.create({ name: 'Web.1.t2' }),
        spec: TaskSpec.create({ attachment: NetworkAttachmentSpec.create({ containerId }) }),
        networks: [
          NetworkAttachment.create({ network, addresses: ['10.0.1.77/24'], aliases: ['DB'] }),
        ],
        status: TaskStatus.create({ state: RUNNING }),
        desiredState: RUNNING,
      });
      await bench.store.update((tx) => tx.create('task', task));
      await settle();
      const row = second.tables.get('a')?.endpoints.find(({ taskId }) => taskId === 'x1');
      assert.deepEqual(
        [row?.names, row?.addresses, row?.state, row?.serviceId],
        [['web.1.t2', 'c0ffee000000', 'db'], ['10.0.1.77'], ENDPOINT_READY, ''],
      );
    });
  });
});
