/** The metrics of real daemons and containers. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { total } from '#services/daemon/metrics/testing/scraped';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

export const metricsFlags = '--metrics-addr 127.0.0.1:9323';

async function scrape(host: string): Promise<string> {
  const result = await lab.exec(host, 'curl', '-fsS', '--noproxy', '*', '127.0.0.1:9323/metrics');
  assert.equal(result.code, 0, result.stderr);
  return result.stdout;
}

export function metricsTests(): void {
  it('a service runs on the worker → the leader counts it, the worker measures it', async () => {
    const service = 'service="measured"';
    await lab.mustDocker(
      'm1',
      ...['service', 'create', '-d', '--name', 'measured', '--no-resolve-image'],
      ...['--constraint', 'node.role==worker', '--stop-signal', 'KILL', 'busybox', 'sleep', '600'],
    );
    await lab.awaitRunning('m1', 'measured', 1);
    const leader = await scrape('m1');
    assert.equal(total(leader, 'shoal_service_replicas_running', service), 1);
    for (const name of [
      'api_request',
      'rpc',
      'raft_proposal',
      'raft_wal_write',
      'scheduler_round',
    ]) {
      assert.ok(total(leader, `shoal_${name}_duration_seconds_count`), name);
    }
    const worker = await waitFor('the task is measured', 10_000, async () => {
      const text = await scrape('w1');
      return Boolean(total(text, 'shoal_task_cpu_seconds_total', service)) && text;
    });
    assert.notEqual(total(worker, 'shoal_task_network_receive_bytes_total', service), undefined);
    assert.equal(total(worker, 'shoal_node_info', 'hostname="w1"', 'role="worker"'), 1);
    assert.equal(total(worker, 'shoal_raft_term'), undefined);
    await lab.mustDocker('m1', 'service', 'rm', 'measured');
    await waitFor(
      'its series have ended',
      10_000,
      async () => !((await scrape('m1')) + (await scrape('w1'))).includes(service),
    );
  });
}
