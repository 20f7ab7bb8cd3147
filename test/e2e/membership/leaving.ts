/**
 * A worker leaves and joins again at every stage of its work: just joined, while tasks are
 * prepared, with running tasks.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { deadlineMs, idOf, joinSwarm } from './swarm.ts';

const rounds = 2;

/** When the worker leaves: as soon as one of its tasks is in one of these states. */
const stages: readonly (readonly [string, readonly string[]])[] = [
  ['as soon as it has joined', []],
  ['while its tasks are prepared', ['assigned', 'accepted', 'preparing', 'starting', 'running']],
  ['when its tasks run', ['running']],
];

export function leaving(): void {
  before(async () => {
    await lab.mustDocker('m1', 'swarm', 'init');
    await joinSwarm(lab, 'w1', 'worker', 'm1');
  });
  after(leaveAll);

  test(
    'worker: leaves and joins repeatedly → accepted each time, runs tasks again',
    long,
    async (t) => {
      const docker = (...args: readonly string[]) => lab.mustDocker('m1', ...args);
      await docker('network', 'create', '-d', 'overlay', '--opt', 'encrypted', 'secret');
      const common = ['--stop-grace-period', '1s', '--restart-delay', '100ms'];
      const everywhere = ['--mode', 'global', '--network', 'secret', '-p', '8080:80', ...common];
      await docker('service', 'create', '-d', '--name', 'everywhere', ...everywhere, 'whoami:1');
      await docker(
        'service',
        'create',
        '-d',
        '--name',
        'some',
        '--replicas',
        '4',
        ...common,
        'whoami:1',
      );
      for (let round = 1; round <= rounds; round++) {
        for (const [when, states] of stages) {
          const id = await idOf(lab, 'w1');
          await waitFor(
            `a task of w1 in ${states.join(', ') || 'any state'}`,
            deadlineMs,
            async () => {
              if (states.length === 0) return true;
              const tasks = [
                ...(await lab.tasks('m1', 'everywhere')),
                ...(await lab.tasks('m1', 'some')),
              ];
              return tasks.some(
                ({ NodeID, Status }) => NodeID === id && states.includes(Status.State),
              );
            },
          );
          t.diagnostic(`round ${round}, ${when}`);
          await lab.mustDocker('w1', 'swarm', 'leave');
          assert.deepEqual(await lab.containers('w1'), [], 'nothing of the swarm is left');
          await docker('node', 'rm', '--force', id);
          await joinSwarm(lab, 'w1', 'worker', 'm1');
        }
      }
      await lab.awaitRunning('m1', 'everywhere', 2, deadlineMs);
      await lab.awaitRunning('m1', 'some', 4, deadlineMs);
    },
  );

  test('all nodes leave → no link, rule or namespace of the swarm left', async () => {
    const left = async (host: string): Promise<string> => {
      const script = 'ip -o link show; nft list tables; ip netns list; ip route show';
      return (await lab.exec(host, 'sh', '-c', script)).stdout;
    };
    await waitFor('the network of w1', deadlineMs, async () => {
      assert.match(await left('w1'), /up0.*table ip shoal.*shoal-gw/s);
      return true;
    });
    await lab.mustDocker('w1', 'swarm', 'leave');
    await lab.mustDocker('m1', 'swarm', 'leave', '--force');
    for (const host of ['w1', 'm1']) {
      // The node still forwards, so it must still refuse to route between other networks.
      assert.match(await left(host), /table ip shoal_forward/, host);
      assert.doesNotMatch(await left(host), /up0|shoal(?!_forward)|169\.254|10\.240/, host);
    }
  });

  test('swarm on another port → the printed join command works', long, async () => {
    const { address = '' } = (await lab.status()).find(({ host }) => host === 'm1') ?? {};
    const listen = ['--listen-addr', '0.0.0.0:15000'];
    await lab.mustDocker('m1', 'swarm', 'init', ...listen, '--advertise-addr', address);
    const printed = await lab.mustDocker('m1', 'swarm', 'join-token', 'manager');
    const command = printed.split('\n').find((line) => line.includes(' --token ')) ?? '';
    assert.match(command, new RegExp(`${address}:15000`));
    const join = command.trim().split(' ').slice(1);
    await lab.mustDocker('w1', ...join, '--listen-addr', '0.0.0.0:15001');
    await waitFor('both managers reach each other', deadlineMs, async () => {
      const nodes = await lab.nodes('w1');
      const reachable = nodes.filter(({ ManagerStatus }) => {
        return ManagerStatus?.Reachability === 'reachable';
      });
      return reachable.length === 2;
    });
    await lab.mustDocker(
      'w1',
      'service',
      'create',
      '--name',
      'there',
      '--mode',
      'global',
      'whoami:1',
    );
    await lab.awaitRunning('m1', 'there', 2, deadlineMs);
  });
}
