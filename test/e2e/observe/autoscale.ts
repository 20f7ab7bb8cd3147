/** Autoscaling and rebalancing with real containers, and how the stock client sees them. */

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const name = 'elastic';

function docker(line: string, ...rest: readonly string[]): Promise<string> {
  return lab.mustDocker('m1', ...line.split(' '), ...rest);
}

export function autoscaleTests(): void {
  after(() => lab.docker('m1', 'service', 'rm', name));

  test('a busy service → grows, converges for docker, and spreads to a new node', async () => {
    const create = `service create -d --no-resolve-image --name ${name} --stop-signal KILL`;
    const flags = '--update-monitor 100ms --limit-cpu 0.05 --constraint node.role==worker';
    await docker(`${create} ${flags} busybox sh -c`, 'while :; do :; done');
    await lab.awaitRunning('m1', name, 1);
    const labels = ['max=2', 'cpu=5%', 'warmup=0s'].map((one) => `--label-add=shoal.scale.${one}`);
    await docker('service update -d', ...labels, name);
    await lab.awaitRunning('m1', name, 2);

    await docker(`service update -q --constraint-rm node.role==worker ${name}`);
    const replicas = await docker(`service ls -f name=${name} --format {{.Replicas}}`);
    assert.equal(replicas.trim(), '2/2');
    const { AutoscaleStatus } = await lab.get<ServiceJson>('m1', `/services/${name}`);
    assert.match(AutoscaleStatus?.Reason ?? '', /^from 1 to 2: CPU at \d+%, target 5%$/);

    // A node of a busy machine may miss heartbeats, and then takes no task.
    await waitFor('a task on each node', 60_000, async () => {
      const { code, stderr } = await lab.shoal('m1', 'service', 'rebalance', name);
      assert.equal(code, 0, stderr);
      const tasks = await lab.awaitRunning('m1', name, 2);
      return new Set(tasks.map(({ NodeID }) => NodeID)).size === 2;
    });
  });
}
