/** What the API says of a manager that answers, but lacks a part of the log. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { nodeJson } from '#services/daemon/api/convert/node';
import { formSwarm } from './form.ts';
import { simulate } from './story.ts';
import { deploy, specOf } from './support/services.ts';

test("catching up: a follower's disk misses a change → the API says so until it has stored it", () =>
  simulate(3, async (cluster) => {
    await formSwarm(cluster, 3);
    await cluster.sleep(5_000);
    const leader = must(cluster.leader, 'the swarm has a leader');
    const slow = must(
      cluster.hosts.find((host) => host !== leader),
      'it has followers',
    );
    const catchingUp = async (): Promise<string[]> => {
      const { nodes } = await leader.call((swarm) =>
        swarm.control().listNodes({ filters: undefined }),
      );
      return nodes.filter((node) => nodeJson(node).ManagerStatus?.CatchingUp).map(({ id }) => id);
    };
    assert.deepEqual(await catchingUp(), []);
    const thaw = Promise.withResolvers<void>();
    slow.disk.thaw = thaw.promise;
    cluster.publish('web');
    await deploy(cluster, leader.random, specOf('web', { image: 'web:1' }));
    await cluster.sleep(4_000);
    assert.deepEqual(await catchingUp(), [slow.nodeId]);
    slow.disk.thaw = undefined;
    thaw.resolve();
    await cluster.sleep(2_000);
    assert.deepEqual(await catchingUp(), []);
  }));
