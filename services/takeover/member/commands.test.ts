/** `start` and `join`, against a shoald and an Engine that answer from tables. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { messageOf } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { renderUnlockKey } from '#model/cluster/unlock-key';
import { ContainerSpec, Service, ServiceSpec, StoreSnapshot, TaskSpec } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks } from '#services/daemon/takeover/findings';
import type { Inventory, NodeSteps } from '#services/daemon/takeover/steps';
import type { CallOptions } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import { join } from '../commands/join.ts';
import { start } from '../commands/start.ts';
import type { TakeoverContext } from '../context.ts';
import type { StartFlags } from '../flags.ts';
import type { DockerMember } from '../state/types.ts';
import type { MemberDeps } from './deps.ts';

const unlockKey = Buffer.alloc(32, 7);
const blocker: Finding = blocks({ kind: 'service', name: 'db' }, 'P', 'R');
const task = TaskSpec.create({ container: ContainerSpec.create({ image: 'web:1' }) });
const store = StoreSnapshot.create({
  services: [Service.create({ spec: ServiceSpec.create({ task }) })],
});
const hosts = { w1: '192.0.2.3', m2: '192.0.2.2', m1: '192.0.2.1' };

function nodeJson(id: keyof typeof hosts, port: number, isReady: boolean): object {
  const isManager = id.startsWith('m');
  return {
    ...{ ID: id, Description: { Hostname: id }, Spec: { Role: isManager ? 'manager' : 'worker' } },
    Status: { State: isReady ? 'ready' : 'down', Addr: isManager ? '0.0.0.0' : hosts[id] },
    ...(isManager &&
      isReady && { ManagerStatus: { Addr: `${hosts[id]}:${port}`, Reachability: 'reachable' } }),
  };
}

/** One machine of a swarm of three. `effects` lists all that a command has changed. */
class Machine {
  readonly effects: string[] = [];
  readonly sent: Record<string, unknown>[] = [];
  readonly joined = new Set<string>();
  shoalHost = 'unix:///shoal.sock';
  shoalNodeId = '';
  findings: Finding[] = [];
  unreachable = '';
  out = '';
  readonly #member: DockerMember;

  constructor(nodeId: string) {
    this.#member = {
      ...{ nodeId, clusterId: 'c', isManager: nodeId.startsWith('m') },
      ...{ rootCaPem: 'root', certPem: 'cert', keyPem: 'key' },
      ...{ listenHost: '0.0.0.0', advertiseHost: '', dataPathHost: '198.51.100.1' },
    };
  }

  start(flags: Partial<StartFlags> = {}): Promise<void> {
    return start(this.#context(), { sshOption: [], ...flags }, this.#deps());
  }

  join(address: string): Promise<void> {
    return join(this.#context(), address, {}, this.#deps());
  }

  #nodes(port: number, isReady: (id: string) => boolean): object[] {
    return (['w1', 'm2', 'm1'] as const).map((id) => nodeJson(id, port, isReady(id)));
  }

  #shoal(): Client {
    const answers = (): Record<string, unknown> => ({
      '/version': { Platform: { Name: 'Shoal' } },
      '/info': {
        Swarm: {
          NodeID: this.shoalNodeId,
          LocalNodeState: this.shoalNodeId ? 'active' : 'inactive',
        },
      },
      '/nodes': this.#nodes(2378, (id) => this.joined.has(id)),
      '/nodes/m1': nodeJson('m1', 2378, true),
      '/shoal/v1/takeover': { takeover: { value: { phase: 'moving' } } },
    });
    const post = async (path: string, { body, headers }: CallOptions): Promise<unknown> => {
      const header = headers?.['shoal-member'];
      this.sent.push(header ? JSON.parse(Buffer.from(header, 'base64').toString()) : body);
      this.effects.push(path.replace('/shoal/v1/takeover/', ''));
      this.shoalNodeId = this.#member.nodeId;
      this.joined.add(this.shoalNodeId);
      return [];
    };
    const get = async (path: string): Promise<unknown> => answers()[path];
    return { host: this.shoalHost, get, post, close: () => {} } as unknown as Client;
  }

  #context(): TakeoverContext {
    const print = (text: string): void => {
      this.out += text;
    };
    const runWith: TakeoverContext['runWith'] = async (_program, args, input) => {
      let text = '';
      for await (const chunk of input) text += chunk.toString();
      assert.doesNotMatch(args.join(' '), /SWMKEY/);
      this.effects.push(`ssh ${args.at(-2)} ${text.trim().replace('\n', ' ')}`);
      const [id = ''] = Object.entries(hosts).find(([, host]) => args.at(-2)?.endsWith(host)) ?? [];
      if (id === this.unreachable) return 255;
      this.joined.add(id);
      return 0;
    };
    return {
      client: () => this.#shoal(),
      print,
      note: print,
      runWith,
    } as unknown as TakeoverContext;
  }

  #deps(): MemberDeps {
    const member = this.#member;
    const labels = { 'com.docker.swarm.task.id': 't' };
    const Swarm = { NodeID: member.nodeId, NodeAddr: hosts.w1, LocalNodeState: 'active' };
    const answers: Record<string, unknown> = {
      '/nodes': this.#nodes(2377, () => true),
      '/info': {
        Name: member.nodeId,
        Swarm: { ...Swarm, RemoteManagers: [{ Addr: `${hosts.m1}:2377` }] },
      },
      '/containers/json': [
        { Image: 'web:1', ImageID: 'sha256:1', State: 'running', Labels: labels },
        { Image: 'web:0', ImageID: 'sha256:0', State: 'exited', Labels: labels },
        { Image: 'tool', ImageID: 'sha256:2', State: 'exited', Labels: null },
      ],
    };
    const engine = {
      host: 'unix:///docker.sock',
      get: async (path: string) => answers[path],
    } as Client;
    const inventory = {
      containers: [{ image: 'tool', imageId: 'sha256:2' }],
      tasks: [],
    } as unknown as Inventory;
    const source = { engine, dockerHost: engine.host, dockerRoot: '/docker', unlockKey };
    const stepsOf = (id: string): Pick<NodeSteps, 'inventory' | 'prepare'> => ({
      inventory: async () => inventory,
      prepare: async ({ images }) => {
        this.effects.push(`prepare ${id}: ${images.join(' ')}`);
        return [{ name: 'db', problem: 'volume db exists twice' }];
      },
    });
    return {
      clock: new FakeClock(),
      readSource: async () => ({ ...source, state: { member, store } }),
      connectEngine: async () => engine,
      isLocked: async () => false,
      readDockerMember: async () => member,
      readInventory: async () => inventory,
      convertState: () => ({ store: StoreSnapshot.create(), findings: this.findings }),
      adoptOptions: async () => {
        this.effects.push('settings');
        return [];
      },
      remoteSteps: (_shoal, id) => stepsOf(id) as NodeSteps,
    };
  }
}

const prepared = (id: string): string => `prepare ${id}: web:1 tool sha256:2`;

describe('takeover start', () => {
  test('without --ssh → imports, prepares this node, and prints a command for each other one', async () => {
    const m1 = new Machine('m1');
    await m1.start();
    assert.deepEqual(m1.effects, ['settings', 'start', prepared('m1')]);
    const { ListenAddr, AdvertiseAddr, DataPathAddr, Managers } = m1.sent[0] ?? {};
    assert.deepEqual(
      [ListenAddr, AdvertiseAddr, DataPathAddr, Managers],
      ['0.0.0.0:2378', '192.0.2.1:2378', '198.51.100.1', ['192.0.2.2:2378']],
    );
    assert.match(
      m1.out,
      /on m2 \(192.0.2.2, manager\):\n +shoal takeover join 192.0.2.1:2378\n +on w1/,
    );
  });

  test('ssh fails for one node → the others go on, and a repeated command does the rest', async () => {
    const m1 = new Machine('m1');
    m1.unreachable = 'm2';
    await assert.rejects(m1.start({ ssh: 'root' }), ({ errors }: AggregateError) =>
      /failed on m2/.test(messageOf(errors[0])),
    );
    const toManager = `ssh root@192.0.2.2 192.0.2.1:2378 ${renderUnlockKey(unlockKey)}`;
    const toWorker = 'ssh root@192.0.2.3 192.0.2.1:2378';
    assert.deepEqual(m1.effects.splice(0), [
      'settings',
      'start',
      toManager,
      toWorker,
      prepared('m1'),
      prepared('w1'),
    ]);
    m1.unreachable = '';
    await m1.start({ ssh: 'root' });
    assert.deepEqual(m1.effects, ['join', 'sync', toManager, ...['m1', 'm2', 'w1'].map(prepared)]);
    assert.match(m1.out, /on 3 of 3 nodes/);
    assert.match(m1.out, /Do not prune Docker/);
  });

  for (const [name, change, flags, message] of [
    ['a service blocks', { findings: [blocker] }, {}, /nothing was changed/],
    ['shoald is in another swarm', { shoalNodeId: 'other' }, {}, /in another swarm/],
    ['shoald is on another machine', { shoalHost: 'ssh://m2' }, {}, /not a local socket/],
    ["Docker's port", {}, { port: '2377' }, /port of Docker's managers/],
    ['port 0', {}, { port: '0' }, /invalid port/],
    ['a package without --ssh', {}, { package: 'shoal.deb' }, /need --ssh/],
    ['a missing package', {}, { ssh: 'root', package: '/nonexistent/shoal.deb' }, /ENOENT/],
    ['a host after the user', {}, { ssh: 'root@m2' }, /give only a name/],
  ] as const) {
    test(`${name} → refused, and nothing changes`, async () => {
      const m1 = new Machine('m1');
      Object.assign(m1, change);
      await assert.rejects(m1.start(flags), message);
      assert.deepEqual(m1.effects, []);
    });
  }
});

describe('takeover join', () => {
  test('a worker that has saved no address → joins with the one that its Engine shows', async () => {
    const w1 = new Machine('w1');
    await w1.join(hosts.m1);
    assert.deepEqual(w1.effects.splice(0), ['settings', 'join', prepared('')]);
    const { AdvertiseAddr, Managers } = w1.sent[0] ?? {};
    assert.deepEqual([AdvertiseAddr, Managers], ['192.0.2.3:2378', ['192.0.2.1:2378']]);
    await w1.join(hosts.m1);
    assert.deepEqual(w1.effects, ['join', prepared('')]);
  });

  test("Docker's port, or a shoald in another swarm → refused, and nothing changes", async () => {
    const w1 = new Machine('w1');
    await assert.rejects(w1.join(`${hosts.m1}:2377`), /port of Docker's managers/);
    w1.shoalNodeId = 'other';
    await assert.rejects(w1.join(hosts.m1), /in another swarm/);
    assert.deepEqual(w1.effects, []);
  });
});
