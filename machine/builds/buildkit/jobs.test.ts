/** Jobs from the first call to the last, through the API socket. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import { settle } from '#lib/testing/fake-clock';
import { PruneRequest, SolveRequest } from '#proto/gen/buildkit/control';
import { AuthService } from '#proto/gen/buildkit/filesync';
import { BridgeSolveRequest, type Result } from '#proto/gen/buildkit/gateway';
import type { Definition } from '#proto/gen/buildkit/llb';
import { PolicyVerifierService } from '#proto/gen/buildkit/policy';
import type { Backend } from '#services/daemon/api/backend';
import type { CacheRecord } from '../types.ts';
import { arrivalWaitMs } from './arrivals.ts';
import { jobsMax } from './connection.ts';
import { messageBytesMax } from './grpc/messages.ts';
import { requestBytesMax, routesOf } from './grpc/server.ts';
import { idOf, type Site, startSite, toImage } from './testing/site.ts';

const advice = /docker buildx create --name buildkit --driver docker-container/;
const appName = 'docker.io/library/app:latest';
const llb: Definition = { operations: [Buffer.from([0x52, 0])], metadata: {} };

function asInput({ ref }: Result): Record<string, Definition> {
  return { base: ref?.definition as Definition };
}

/** Makes builds run until they are stopped. `started` resolves with the signal of the first. */
function hang(site: Site): Promise<AbortSignal> {
  const started = Promise.withResolvers<AbortSignal>();
  site.steps = async (_request, report, signal) => {
    await report({ kind: 'step', step: { title: 'RUN sleep', number: 1, count: 1 } });
    started.resolve(signal);
    await abortable(new Promise(() => {}), signal);
  };
  return started.promise;
}

describe('a job', () => {
  test('with the exporter moby → the node has the image before the answer', async (t) => {
    const { client, calls } = await startSite(t);
    const job = client.start(toImage);
    const solved = job.run();
    // The session may come last.
    await client.openSession();
    assert.deepEqual(await solved, {
      'containerimage.digest': idOf(0),
      'containerimage.config.digest': idOf(0),
      'image.name': appName,
    });
    assert.deepEqual(calls, [`keep 0 ${appName}`, 'release 0']);
  });

  test('without an exporter → builds, and leaves no image', async (t) => {
    const { client, calls } = await startSite(t);
    await client.openSession();
    assert.deepEqual(await client.start().run(), {});
    assert.deepEqual(calls, ['release 0']);
  });

  test('with a push → uses the login of the client, and reports the manifest', async (t) => {
    const { client, harness } = await startSite(t);
    const credentials = async ({ host }: { host: string }) => ({ username: host, secret: 'pw' });
    await client.openSession(routesOf(AuthService, () => ({ credentials })));
    const pushes: unknown[] = [];
    const backend: Backend = harness.backend;
    backend.imageTransfers.push = async (name, auth) => {
      pushes.push([name, auth?.username]);
      return { digest: 'sha256:manifest', size: 1 };
    };
    const options = { name: 'app,registry.test/app:1', push: 'true' };
    const metadata = await client.start({ exporters: [{ type: 'moby', options }] }).run();
    assert.equal(metadata['containerimage.digest'], 'sha256:manifest');
    assert.deepEqual(pushes, [
      [appName, 'registry-1.docker.io'],
      ['registry.test/app:1', 'registry.test'],
    ]);
  });

  test('a step fails → the error marks the step and ends the job', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    site.steps = async (_request, report) => {
      await report({ kind: 'step', step: { title: 'RUN false', number: 2, count: 2 } });
      throw new ShoalError('failed_precondition', 'exit code 1 – 100%');
    };
    const job = site.client.start(toImage);
    await assert.rejects(job.run(), { code: 'unknown', message: 'exit code 1 – 100%' });
    const last = (await job.status()).flatMap(({ vertexes }) => vertexes).at(-1);
    assert.deepEqual([last?.name, last?.error], ['[2/2] RUN false', 'exit code 1 – 100%']);
    assert.deepEqual(site.calls, []);
  });

  test('refused at once → later calls of the client get the same error without waiting', async (t) => {
    const { client } = await startSite(t);
    const job = client.start({ exporters: [{ type: 'oci', options: {} }] });
    await assert.rejects(job.solved, advice);
    assert.deepEqual(await job.status(), []);
    await assert.rejects(job.describe(), /type=oci/);
    await job.bridge.return({ result: undefined, error: undefined });
  });

  test('raw LLB → refused with the command for a real BuildKit', async (t) => {
    const { client } = await startSite(t);
    await assert.rejects(client.start({ definition: llb }).solved, advice);
    const job = client.start();
    await assert.rejects(job.describe({}, { context: llb }), advice);
    const { result } = await job.bridge.solve(BridgeSolveRequest.create({ definition: llb }));
    await job.bridge.return({ result, error: undefined });
    await assert.rejects(job.solved, advice);
  });

  test('asked for a file of a URL → fails the job, unless buildx only looks for a policy', async (t) => {
    const { client } = await startSite(t);
    await client.openSession();
    const ask = async (path: string): Promise<unknown> => {
      const { bridge, solved } = client.start();
      await assert.rejects(bridge.statFile({ ref: 'llb', path }));
      await bridge.return({ result: undefined, error: undefined });
      return solved;
    };
    assert.deepEqual(await ask('Dockerfile.rego'), {});
    await assert.rejects(ask('docker-bake.hcl'), advice);
  });

  for (const hasPolicy of [false, true]) {
    test(`a client that offers to check policies and has ${hasPolicy ? 'one → refused' : 'none → built'}`, async (t) => {
      const { client } = await startSite(t);
      const checkPolicy = async () => {
        if (hasPolicy) throw new ShoalError('unknown', 'no source info in request');
        return { decision: { action: 0 as const } };
      };
      await client.openSession(routesOf(PolicyVerifierService, () => ({ checkPolicy })));
      const solved = client.start({ policySession: 'session-1' }).run();
      await (hasPolicy ? assert.rejects(solved, /build policies/) : solved);
    });
  }

  test('the client never opens its session → an error after the wait', async (t) => {
    const { client, clock } = await startSite(t);
    const job = client.start(toImage);
    await job.bridge.return({ result: await job.describe(), error: undefined });
    clock.advance(arrivalWaitMs);
    await assert.rejects(job.solved, /did not open the session session-1 within 60 s/);
  });
});

describe('the end of a running build', () => {
  test('cancelled → the step is stopped and shown as cancelled', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    const started = hang(site);
    const job = site.client.start(toImage);
    const status = job.status();
    const failed = assert.rejects(job.run(), /interrupted/);
    const signal = await started;
    job.cancel();
    const last = (await status).flatMap(({ vertexes }) => vertexes).at(-1);
    assert.deepEqual([signal.aborted, last?.error, site.calls], [true, 'context canceled', []]);
    await failed;
  });

  const endings = {
    'the client dies': [
      (site: Site) => site.client.grpc.close('killed'),
      /cannot reach the daemon/,
    ],
    'the daemon stops': [(site: Site) => site.harness.server.stop(), /the daemon is stopping/],
  } as const;
  for (const [what, [end, message]] of Object.entries(endings)) {
    test(`${what} → the step is stopped`, async (t) => {
      const site = await startSite(t);
      await site.client.openSession();
      const started = hang(site);
      const failed = assert.rejects(site.client.start(toImage).run(), message);
      const stopped = once(await started, 'abort');
      await end(site);
      await Promise.all([stopped, failed]);
    });
  }

  test('only the session closes → the step is stopped, and the job says why', async (t) => {
    const site = await startSite(t);
    const session = await site.client.openSession();
    const started = hang(site);
    const failed = assert.rejects(site.client.start(toImage).run(), /cannot reach the client/);
    await started;
    session.destroy();
    await failed;
  });
});

describe('a target that builds on another', () => {
  test('the first one ends → its result stays until the second one has ended', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    const [parent, child] = [site.client.start(), site.client.start(toImage)];
    const first = await parent.describe();
    const second = await child.describe({ 'context:app': 'input:base' }, asInput(first));
    await parent.bridge.return({ result: first, error: undefined });
    await parent.solved;
    assert.deepEqual(site.calls, []);
    site.steps = async ({ namedContexts }) =>
      assert.deepEqual([...namedContexts], [['app', { kind: 'built', id: idOf(0) }]]);
    await child.bridge.return({ result: second, error: undefined });
    await child.solved;
    assert.deepEqual(site.calls.sort(), [`keep 1 ${appName}`, 'release 0', 'release 1']);
  });

  test('the first one fails → the second one fails with its error', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    site.steps = () => Promise.reject(new ShoalError('not_found', 'no such file'));
    const inputs = asInput(await site.client.start().describe());
    const solved = site.client.start(toImage).run({ 'context:app': 'input:base' }, inputs);
    await assert.rejects(solved, /a target that this one builds on has failed: no such file/);
  });
});

describe('what a client can make the daemon hold', () => {
  test('too many jobs → the next one is refused', async (t) => {
    const { client } = await startSite(t);
    for (let count = 0; count < jobsMax; count++) client.start();
    await assert.rejects(client.start().solved, /256 jobs are open/);
  });

  test('many targets → only some build at once, and all finish', async (t) => {
    const site = await startSite(t);
    await site.client.openSession();
    const gate = Promise.withResolvers<void>();
    let running = 0;
    site.steps = () => {
      running++;
      return gate.promise;
    };
    const limit = Math.max(4, 2 * site.harness.backend.machine().cpus);
    const jobs = Array.from({ length: limit + 2 }, () => site.client.start());
    for (const job of jobs)
      await job.bridge.return({ result: await job.describe(), error: undefined });
    await settle();
    assert.equal(running, limit);
    gate.resolve();
    await Promise.all(jobs.map(({ solved }) => solved));
    assert.equal(site.calls.length, jobs.length);
  });

  test('a large request, or many → refused, and the connection goes on', async (t) => {
    const { client } = await startSite(t);
    const sized = (bytes: number) => ({ frontendOptions: { a: 'x'.repeat(bytes) } });
    await assert.rejects(client.start(sized(messageBytesMax)).solved, /4194304 are allowed/);
    const large = sized(messageBytesMax - 1_000);
    for (let count = 0; count < requestBytesMax / messageBytesMax; count++) {
      await client.start(large).describe();
    }
    await assert.rejects(client.start(large).solved, /open requests/);
    assert.equal((await client.control.listWorkers({})).workers.length, 1);
  });

  test('an id that is in use → refused', async (t) => {
    const { client } = await startSite(t);
    await client.openSession();
    await assert.rejects(client.openSession(), /status 409/);
    client.start();
    await assert.rejects(client.control.solve(SolveRequest.create({ ref: 'job-0' })), /exists/);
  });
});

describe('the cache', () => {
  test('du and prune with a filter → only those records, with the size that was freed', async (t) => {
    const { client, harness, clock } = await startSite(t);
    const common = { description: '', isInUse: false, usedAtMs: clock.now() };
    let records: readonly CacheRecord[] = [
      { ...common, id: 'steps', type: 'regular', bytes: 70 },
      { ...common, id: 'mounts', type: 'exec.cachemount', bytes: 30 },
    ];
    harness.backend.machine = ((machine) => () => ({ ...machine, dataRoot: harness.directory }))(
      harness.backend.machine(),
    );
    harness.backend.builds.cacheRecords = async () => records;
    harness.backend.builds.prune = async ({ selects, beforeMs, keptBytes }) => {
      assert.deepEqual([beforeMs, keptBytes], [clock.now() - 2_000, 50]);
      records = records.map((each) => (selects?.(each) ? { ...each, bytes: 20 } : each));
      return { ids: ['a'], freedBytes: 50 };
    };
    const filters = ['type!=exec.cachemount'];
    const usage = await client.control.diskUsage({ filters, ageNs: 0 });
    assert.deepEqual(
      usage.records.map(({ id, size }) => [id, size]),
      [['steps', 70]],
    );
    assert.deepEqual(await client.control.diskUsage({ filters, ageNs: 1e9 }), { records: [] });
    const pruned: unknown[] = [];
    const request = PruneRequest.create({ filters, ageNs: 2e9, reservedBytes: 50 });
    for await (const { id, size } of client.control.prune(request)) pruned.push([id, size]);
    assert.deepEqual(pruned, [['steps', 50]]);
  });
});
