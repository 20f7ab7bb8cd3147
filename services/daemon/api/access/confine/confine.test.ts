/** What an operator of one stack can do through the routes that the role allows. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { unapprovedOf } from '#manager/state/places/approval';
import { stackLabel } from '#model/access/roles';
import { ownLevel } from '#model/levels/table';
import { predefinedLabel } from '#model/network/network';
import { isOneOff, oneOffLabels } from '#model/service/one-off';
import {
  Annotations,
  Driver,
  Network,
  NetworkSpec,
  NodeDescription,
  NodeVolume,
  Task,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import type { FakeBackend } from '../../testing/fake-backend.ts';
import type { Loose } from '../../testing/harness.ts';
import { makeContainer, workerId } from '../../testing/objects.ts';
import { named, Site, serviceOf, type Visitor } from '../testing/site.ts';

let site: Site;
let store: FakeBackend['store'];
let runtime: FakeBackend['runtime'];
let olga: Visitor;

async function setUp(): Promise<void> {
  site = await Site.start();
  ({ store, runtime } = site.api.backend);
  for (const stack of ['shop', 'bank', 'edge', 'shop_eu']) await site.deploy(stack);
  olga = await site.user('olga', 'operator', ['shop'], ['network:edge_app', 'secret:edge_app']);
  await store.update((tx) => {
    const annotations = Annotations.create({ name: 'host', labels: { [predefinedLabel]: 'true' } });
    const spec = NetworkSpec.create({ annotations, driverConfig: Driver.create({ name: 'host' }) });
    tx.create('network', Network.create({ id: 'hostnetwork', spec }));
    const node = must(tx.node.get(workerId), 'the worker exists');
    const volumes = [NodeVolume.create({ name: 'shop_root', nodeBound: true, hasOptions: true })];
    tx.update('node', {
      ...node,
      description: NodeDescription.create({ ...node.description, volumes }),
    });
  });

  await store.update((tx) => {
    for (const node of tx.node.all()) {
      tx.update('node', {
        ...node,
        description: NodeDescription.create({ ...node.description, level: ownLevel }),
      });
    }
  });
}

const bind = { Mounts: [{ Type: 'bind', Source: '/srv', Target: '/m' }] };
const volume = (Source: string, VolumeOptions = {}): object => ({
  Mounts: [{ Type: 'volume', Source, Target: '/m', VolumeOptions }],
});
const File = { Name: 'f', UID: '0', GID: '0', Mode: 0o400 };
const secret = (SecretName: string): object => ({
  Secrets: [{ File, SecretName, SecretID: store.view.secret.where('name', SecretName)[0]?.id }],
});
const config = (ConfigName: string): object => ({
  Configs: [{ File, ConfigName, ConfigID: store.view.config.where('name', ConfigName)[0]?.id }],
});

async function updatePath(name: string, kind = 'services'): Promise<string> {
  const { Version } = await site.api.get(`/${kind}/${name}`);
  return `/${kind}/${name}/update?version=${Version.Index}`;
}

const forbidden = (): readonly (readonly [RegExp, container: object, task?: object])[] => [
  [/mount of the node's \/srv/, bind],
  [
    /driver options/,
    volume('shop_x', { DriverConfig: { Options: { o: 'bind', device: '/srv' } } }),
  ],
  [/exists with a driver/, volume('shop_root')],
  [/exists with a driver/, volume('shop_r{{"oot"}}')],
  [/does not begin with shop_/, volume('bank_app')],
  [/does not begin with shop_/, volume('{{index .Service.Labels "v"}}')],
  [/belongs to another stack/, volume('shop_eu_app')],
  [
    /tmpfs options/,
    { Mounts: [{ Type: 'tmpfs', Target: '/m', TmpfsOptions: { Options: [['dev']] } }] },
  ],
  [/capability/, { CapabilityAdd: ['CAP_SYS_ADMIN'] }],
  [/capability/, { CapabilityAdd: ['ALL'] }],
  [/privileged\)/, { Labels: { 'shoal.privileged': 'true' } }],
  [/privileged\)/, { Labels: { 'shoal.privileged': 'Yes\n' } }],
  [/devices\)/, { Labels: { 'shoal.gpus': 'all' } }],
  [/namespaces\)/, { Labels: { 'shoal.host-namespaces': 'pid' } }],
  [/seccomp/, { Privileges: { Seccomp: { Mode: 'unconfined' } } }],
  [/AppArmor/, { Privileges: { AppArmor: { Mode: 'disabled' } } }],
  [/sysctl/, { Sysctls: { 'kernel.core_pattern': 'x' } }],
  [/OOM/, { OomScoreAdj: -1000 }],
  [/secret from outside/, secret('bank_app')],
  [/config from outside/, config('edge_app')],
  [/node's own network/, {}, { Networks: [{ Target: 'host' }] }],
  [/log driver/, {}, { LogDriver: { Name: 'syslog' } }],
];

describe('confinement', () => {
  before(setUp);
  after(() => site.stop());

  test('operator: a setting that reaches a node or another stack → refused, new or changed', async () => {
    const update = `POST ${await updatePath('shop_app')}`;
    for (const [reason, container, task] of forbidden()) {
      await olga.refused(
        403,
        reason,
        'POST /services/create',
        serviceOf('shop', 'x', container, task),
      );
      await olga.refused(403, reason, update, serviceOf('shop', 'app', container, task));
    }
    const EndpointSpec = { Ports: [{ TargetPort: 22, PublishedPort: 22 }] };
    await olga.refused(403, /port 22/, update, { ...serviceOf('shop', 'app'), EndpointSpec });
    const ephemeral = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 41_000 }] } };
    await olga.refused(403, /port 41000 .* 32768 to/, update, {
      ...serviceOf('shop', 'app'),
      ...ephemeral,
    });
    const Networks = [{ Target: 'bank_app' }];
    await olga.refused(404, /not found/, update, { ...serviceOf('shop', 'app'), Networks });
  });

  test('operator: field names in any letter case → always refused', async () => {
    const flips = fc.array(fc.boolean(), { minLength: 20, maxLength: 20 });
    const property = fc.property(
      fc.constantFrom(...forbidden()),
      flips,
      async ([reason, container, task], isLower) => {
        let at = 0;
        const body = JSON.stringify(serviceOf('shop', 'x', container, task)).replace(
          /"[A-Z]\w+":/g,
          (key) => (isLower[at++] ? key.toLowerCase() : key.toUpperCase()),
        );
        await olga.refused(403, reason, 'POST /services/create', JSON.parse(body));
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });

  test('operator: own and shared objects, usual hardening → created and removed', async () => {
    const container = {
      ...{
        ...secret('edge_app'),
        ...config('shop_app'),
        ...volume('{{.Service.Name}}-{{.Task.Slot}}'),
      },
      ...{ CapabilityDrop: ['ALL'], CapabilityAdd: ['CAP_CHOWN'] },
      Privileges: { NoNewPrivileges: true, Seccomp: { Mode: 'default' } },
      Sysctls: { 'net.core.somaxconn': '1024' },
    };
    const Networks = [{ Target: 'shop_app' }, { Target: 'edge_app' }];
    await olga.ok('POST /services/create', serviceOf('shop', 'ok', container, { Networks }));
    await olga.ok('DELETE /services/shop_ok');
  });

  test('operator: labels and names of other stacks, and shared objects → not changed', async () => {
    const foreign = { ...serviceOf('bank', 'x'), Name: 'shop_app' };
    await olga.refused(403, /needs the label/, `POST ${await updatePath('shop_app')}`, foreign);
    await olga.refused(
      403,
      /needs the label/,
      `POST ${await updatePath('shop_app', 'secrets')}`,
      foreign,
    );
    await olga.refused(403, /begin with shop_/, 'POST /services/create', {
      ...serviceOf('shop', 'x'),
      Name: 'bank_x',
    });
    for (const Name of ['bank_app', 'edge_app', 'shop_EU_app']) {
      const body = { ...named('shop', ''), Name, Data: 'eQ==' };
      await olga.refused(403, /replace secret/, 'POST /secrets/create?replace=1', body);
    }
    await olga.refused(403, /change secret/, 'DELETE /secrets/edge_app');
    await olga.refused(403, /remove network/, 'DELETE /networks/edge_app');
  });

  test('operator: a new object with the name of its stack and no label → joins the stack', async () => {
    const both = await site.user('bo', 'operator', ['shop', 'shop_eu']);
    const kinds = {
      secrets: { Data: 'eA==' },
      configs: { Data: 'eA==' },
      networks: { Driver: 'overlay' },
    };
    for (const [list, more] of Object.entries(kinds)) {
      const create = `POST /${list}/create`;
      for (const stack of ['shop', 'shop_eu']) {
        await both.ok(create, { ...more, Name: `${stack}_key` });
        const found = await both.ok(`GET /${list}/${stack}_key`);
        assert.deepEqual((found.Spec ?? found).Labels, named(stack, '').Labels);
        await both.ok(`DELETE /${list}/${stack}_key`);
      }
      await both.refused(403, /needs the label/, create, { ...more, Name: 'bank_key' });
      const foreign = { ...more, ...named('bank', ''), Name: 'shop_key' };
      await both.refused(403, /needs the label/, create, foreign);
    }
    const taken = { Name: 'shop_eu_app', Data: 'eQ==' };
    await olga.refused(403, /replace secret/, 'POST /secrets/create?replace=1', taken);
  });

  test('operator: the logs of another stack → not found', async () => {
    await olga.refused(404, /nothing found/, 'GET /shoal/v1/stacks/bank/logs?stdout=1');
  });

  test('operator: networks → only plain overlays', async () => {
    for (const more of [{ Driver: 'bridge' }, { Driver: 'macvlan' }, { Ingress: true }]) {
      await olga.refused(403, /overlay/, 'POST /networks/create', {
        ...named('shop', 'n'),
        ...more,
      });
    }
    await olga.ok('POST /networks/create', { ...named('shop', 'n'), Driver: 'overlay' });
    await olga.ok('DELETE /networks/shop_n');
  });

  test("operator: an admin's service with a bind mount → scaled, but not changed or entered", async () => {
    const spec = serviceOf('shop', 'agent', { ...bind, ...config('shop_app') });
    const taskId = await site.run(spec);
    const scaled = serviceOf(
      'shop',
      'agent',
      { ...spec.TaskTemplate.ContainerSpec, DNSConfig: {} },
      { ForceUpdate: 1 },
    );
    await olga.ok(`POST ${await updatePath('shop_agent')}`, {
      ...scaled,
      Mode: { Replicated: { Replicas: 3 } },
    });
    const update = `POST ${await updatePath('shop_agent')}`;
    await olga.refused(403, /mount/, update, serviceOf('shop', 'agent', { ...bind, Args: ['sh'] }));
    await olga.refused(403, /mount/, update, { ...spec, Labels: { ...spec.Labels, path: '' } });
    const withEmpty = [
      serviceOf('shop', 'agent', { ...spec.TaskTemplate.ContainerSpec, Labels: { x: '' } }),
      serviceOf('shop', 'agent', { ...spec.TaskTemplate.ContainerSpec, Sysctls: { 'net.x': '' } }),
      serviceOf('shop', 'agent', spec.TaskTemplate.ContainerSpec, {
        LogDriver: { Options: { tag: '' } },
      }),
    ];
    for (const changed of withEmpty) await olga.refused(403, /mount/, update, changed);
    await olga.refused(403, /mount/, 'POST /configs/create?replace=1', {
      ...named('shop', 'app'),
      Data: 'eQ==',
    });
    // The old task keeps its mount after the service has lost it.
    await site.post(await updatePath('shop_agent'), serviceOf('shop', 'agent'));
    for (const target of [
      'containers/shop_agent',
      'shoal/v1/services/shop_agent',
      `shoal/v1/services/${taskId}`,
    ]) {
      await olga.refused(403, /enter/, `POST /${target}/exec`, { Cmd: ['sh'] });
      await olga.refused(403, /enter/, `GET /${target}/archive?path=/m`);
    }
    // The desired state of a job's task differs.
    for (const desiredState of [TaskState.COMPLETE, TaskState.RUNNING]) {
      await store.update((tx) => {
        tx.update('task', { ...must(tx.task.get(taskId), 'it runs'), desiredState });
      });
      for (const action of ['exec', 'debug', 'connect?port=80']) {
        const line = `POST /shoal/v1/services/shop_agent/${action}`;
        await olga.refused(403, /enter/, line, { Cmd: ['sh'], Image: 'busybox' });
      }
    }
    const rollback = `POST ${await updatePath('shop_agent')}&rollback=previous`;
    await olga.refused(403, /mount/, rollback, serviceOf('shop', 'agent'));
    await olga.refused(403, /mount/, 'POST /shoal/v1/services/shop_agent/rollback?to=1');
  });

  test('operator: run and debug → nothing that its own services could not have', async () => {
    const bind = { Mounts: [{ Type: 'bind', Source: '/', Target: '/m' }] };
    await site.post('/services/create', serviceOf('shop', 'rooted', bind));
    await olga.refused(403, /mount/, 'POST /shoal/v1/services/shop_rooted/run', {});
    assert.deepEqual(store.view.task.all().filter(isOneOff), []);
    const unwatch = store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'task' || kind !== 'create') continue;
        const status = TaskStatus.create({ state: TaskState.ASSIGNED });
        void store.update((tx) => tx.update('task', { ...object, status }));
      }
    });
    const body = { Image: 'busybox', CapAdd: ['SYS_ADMIN'] };
    await olga.refused(403, /SYS_ADMIN/, 'POST /shoal/v1/services/shop_app/debug', body);
    unwatch();
  });

  test('operator: a one-off task whose service has moved to another stack → not found', async () => {
    const { ID } = await site.post('/services/create', serviceOf('blog', 'moved'));
    const labels = oneOffLabels({
      serviceId: ID,
      targetTaskId: '',
      actor: '',
      columns: 0,
      rows: 0,
    });
    const annotations = Annotations.create({ name: 'moved.run', labels });
    const serviceAnnotations = Annotations.create({ labels: { [stackLabel]: 'shop' } });
    const task = Task.create({ id: 'moved', annotations, serviceAnnotations });
    await store.update((tx) => tx.create('task', task));
    await olga.refused(404, /moved/, 'GET /tasks/moved');
  });

  test('operator: depends-on → only own services, unless an admin has set it', async () => {
    const dependent = (text: string): Loose => {
      const spec = serviceOf('shop', 'dependent');
      return { ...spec, Labels: { ...spec.Labels, 'shoal.depends-on': text } };
    };
    for (const name of ['bank_app', 'bank_nothing', 'BANK_app', 'shop_eu_app']) {
      await olga.refused(
        403,
        /a dependency on .*outside/,
        'POST /services/create',
        dependent(`shop_app,${name}`),
      );
    }
    await olga.ok('POST /services/create', dependent('shop_app,shop_later'));
    await site.post(await updatePath('shop_dependent'), dependent('edge_app'));
    await olga.ok(`POST ${await updatePath('shop_dependent')}`, dependent('edge_app,shop_app'));
    await olga.ok('DELETE /services/shop_dependent');
  });

  test('volume mounts → unapproved until an admin adds or shares them', async () => {
    const mounting = (...names: string[]): Loose => {
      const Mounts = names.map((Source) => ({ Type: 'volume', Source, Target: `/${Source}` }));
      return serviceOf('shop', 'late', { Mounts });
    };
    const scaled = (spec: Loose, Replicas: number): Loose => ({
      ...spec,
      Mode: { Replicated: { Replicas } },
    });
    const { ID } = await olga.ok('POST /services/create', mounting('shop_a'));
    const unapproved = (): string => unapprovedOf(store.view, ID).join();
    const path = (): Promise<string> => updatePath('shop_late');
    assert.equal(unapproved(), 'shop_a');
    await site.post(await path(), mounting('shop_a', 'shop_b'));
    await olga.ok(`POST ${await path()}`, scaled(mounting('shop_a', 'shop_b'), 2));
    assert.equal(unapproved(), 'shop_a', 'the admin has added only shop_b');
    await site.post(await path(), mounting('shop_b'));
    await site.post(`${await path()}&rollback=previous`, mounting('shop_b'));
    assert.equal(unapproved(), 'shop_a', 'a rollback approves nothing');
    await olga.ok(`POST ${await path()}`, mounting('shop_b', 'shop_a', 'shop_c'));
    assert.equal(unapproved(), 'shop_a,shop_b,shop_c');
    const sharer = await site.user('sara', 'operator', ['shop'], ['volume:shop_b']);
    await sharer.ok(`POST ${await path()}`, mounting('shop_b', 'shop_a', 'shop_c'));
    assert.equal(unapproved(), 'shop_a,shop_c');
    await olga.ok('DELETE /services/shop_late');
  });

  test("operator: an admin's task with a volume that its node does not list → not entered", async () => {
    const taskId = await site.run(serviceOf('shop', 'unlisted', volume('shop_unlisted')));
    const report = (hasUnlistedVolumes: boolean): Promise<void> =>
      store.update((tx) => {
        const node = must(tx.node.get(tx.task.get(taskId)?.nodeId ?? ''), 'the task has a node');
        tx.update('node', {
          ...node,
          description: NodeDescription.create({ ...node.description, hasUnlistedVolumes }),
        });
      });
    await report(true);
    await olga.refused(403, /options are not known/, 'POST /containers/shop_unlisted/exec', {
      Cmd: ['sh'],
    });
    await report(false);
    await olga.ok('POST /containers/shop_unlisted/exec', { Cmd: ['sh'] });
  });

  test('operator: a volume of a stack with a longer name, which no service mounts → refused', async () => {
    const volumes = [
      NodeVolume.create({ name: 'shop_eu_left', nodeBound: true, stack: 'shop_eu' }),
      NodeVolume.create({ name: 'shop_eu_own', nodeBound: true, stack: 'shop' }),
    ];
    await store.update((tx) => {
      const node = must(tx.node.get(workerId), 'the worker exists');
      const description = NodeDescription.create({ ...node.description, volumes });
      tx.update('node', { ...node, description });
    });
    const spec = (name: string): object => serviceOf('shop', name, volume(`shop_eu_${name}`));
    await olga.refused(403, /belongs to another stack/, 'POST /services/create', spec('left'));
    await olga.ok('POST /services/create', spec('own'));
  });

  test('operator: the reads and actions of an own service → allowed', async () => {
    await olga.ok(`POST ${await updatePath('shop_app')}`, serviceOf('shop', 'app'));
    for (const read of ['history', 'history/1', 'explain', 'rebalance', 'task']) {
      await olga.ok(`GET /shoal/v1/services/shop_app/${read}`);
    }
    await olga.ok('POST /shoal/v1/services/shop_app/rebalance');
    await olga.ok('POST /shoal/v1/services/shop_app/rollback?to=1');
  });

  test('operator: stored credentials → stay with their registry', async () => {
    const withImage = (Image: string): Loose => serviceOf('shop', 'private', { Image });
    const headers = { 'x-registry-auth': btoa('{"username":"u","password":"p"}') };
    await site.api.call('POST', '/services/create', { body: withImage('a.test/app:1'), headers });
    const update = `POST ${await updatePath('shop_private')}`;
    await olga.refused(403, /credentials for a.test/, update, withImage('b.test/app:1'));
    await olga.ok(update, withImage('a.test/app:2'));
  });

  test('exec: only in tasks, without privileges, and only for its creator', async () => {
    const path = '/containers/shop_app/exec';
    await olga.refused(403, /privileged/, `POST ${path}`, { Cmd: ['sh'], Privileged: true });
    await olga.ok(`GET /exec/${(await olga.ok(`POST ${path}`, { Cmd: ['sh'] })).Id}/json`);
    const { Id } = await site.post(path, { Cmd: ['sh', 'hunter2'], Privileged: true });
    for (const action of ['start', 'resize'])
      await olga.refused(404, /No such exec/, `POST /exec/${Id}/${action}`, {});
    runtime.addContainers(
      makeContainer('d'.repeat(64), 'alone', { labels: named('shop', '').Labels }),
    );
    await olga.refused(404, /No such container/, 'GET /containers/alone/json');
    const all = await site.user('otto', 'operator');
    await all.refused(403, /outside services/, 'POST /containers/alone/exec', { Cmd: ['sh'] });
    await olga.refused(403, /ps_args/, 'GET /containers/shop_app/top?ps_args=e');
    const { text } = await all.call(`GET /events?since=1&until=${site.clock.now() / 1000}`);
    assert.match(text, /exec_create/);
    assert.doesNotMatch(text, /hunter2/);
  });

  test('events and overview: only the own stack; refusals → in the audit log of admins', async () => {
    const until = `until=${site.clock.now() / 1000 + 1}`;
    site.clock.advance(2_000);
    let overview = '';
    for await (const chunk of await olga.open('GET /shoal/v1/overview')) {
      overview += chunk;
      if (overview.includes('"Synced":true')) break;
    }
    for (const text of [overview, (await olga.call(`GET /events?after=oldest&${until}`)).text]) {
      assert.match(text, /shop_app/);
      // Ids and cursors can contain any short word.
      assert.doesNotMatch(text, /\b(bank|otto)(\b|_)/);
    }
    await olga.refused(403, /audit/, 'GET /events?audit=1');
    const audit = await site.api.call('GET', `/events?audit=1&after=oldest&${until}`);
    assert.match(audit.text, /"refuse".*"by":"user:olga"/);
  });
});
