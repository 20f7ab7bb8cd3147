/** Deployments that lose the leader, against the checks of the daemon. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { type Answer, ApiError, type CallOptions } from '#services/shared/client/api';
import { Client } from '#services/shared/client/client';
import { shoal } from '../../testing/shoal.ts';

const deploy = 'stack deploy --resolve-image=never --wait-timeout=9s --prune -y -c - s';
const records = '/shoal/v1/stacks/s/deployments';

function lost(status: number): ApiError {
  return new ApiError(status, 'the leader is gone', undefined, 'leader-lost');
}

/** This cluster has no orchestrator, so only services without replicas converge. */
function fileOf(version: number): string {
  const service = `{image: "a:${version}", scale: 0, configs: [c]}`;
  return `services: {a: ${service}, only${version}: ${service}}\nconfigs: {c: {content: v${version}}}`;
}

/** Makes the first attempt of each request fail. A write is lost at the given moment. */
function loseLeader(t: TestContext, moment: 'before' | 'during' | 'after'): void {
  const { open } = Client.prototype;
  const seen = new Set<string>();
  async function failOnce(
    this: Client,
    method: string,
    path: string,
    options?: CallOptions,
  ): Promise<Answer> {
    const key = JSON.stringify([method, path, options]);
    if (seen.has(key)) return open.call(this, method, path, options);
    seen.add(key);
    if (moment === 'before' || path.includes('dry-runs')) throw lost(503);
    // After a stored beginning, the client would wait for its lease, and this clock stands still.
    if (moment === 'after' && path !== records) await open.call(this, method, path, options);
    throw lost(500);
  }
  t.mock.method(Client.prototype, 'open', failOnce);
}

for (const moment of ['before', 'during', 'after'] as const) {
  test(`deployments: the leader is lost ${moment} each write → each change is made once`, async (t) => {
    const harness = await Harness.start(new FakeClock());
    t.after(() => harness.stop());
    loseLeader(t, moment);
    for (const [index, line] of [deploy, deploy, 'stack rollback -d -y --prune s'].entries()) {
      const options = { socket: harness.socketPath, input: fileOf(index + 1) };
      const { code, err } = await shoal(line.split(' '), options);
      assert.equal(code, 0, err);
    }
    const services = (await harness.get('/services')).map(
      ({ Spec }: Loose) => `${Spec.Name} ${Spec.TaskTemplate.ContainerSpec.Image}`,
    );
    assert.deepEqual(services.sort(), ['s_a a:1', 's_only1 a:1']);
    const states = (await harness.get(records)).Deployments.map(({ State }: Loose) => State);
    assert.deepEqual(states, ['succeeded', 'succeeded', 'detached']);
  });
}

for (const [interrupt, expected] of [
  [false, 1],
  [true, 130],
] as const) {
  test(`deployments: no leader returns, Ctrl-C: ${interrupt} → one note, and exit code ${expected}`, async (t) => {
    t.mock.method(Client.prototype, 'open', () => Promise.reject(lost(503)));
    const { code, err } = await shoal(deploy.split(' '), { input: fileOf(1), interrupt });
    assert.deepEqual([code, err.match(/Waiting for a leader/g)?.length], [expected, 1], err);
  });
}
