import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import { putDeployment } from '#manager/state/history/records';
import { putRevision } from '#manager/state/history/storage';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { stackLabel } from '#model/access/roles';
import { timestampOfMs } from '#model/base/time';
import { leaseMs } from '#model/updates/deployment';
import {
  Annotations,
  ContainerSpec,
  Deployment,
  DeploymentMark,
  DeploymentState,
  Service,
  ServiceRevision,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { deployedImages, imagesAt, keptNumbers } from './deployed.ts';

const { SUCCEEDED, FAILED } = DeploymentState;

test('deployed images: any good and bad commits → the last good ones stay, and few others', async () => {
  const commits = fc.array(fc.boolean(), { maxLength: 14 });
  const property = fc.property(commits, fc.integer({ min: 2, max: 5 }), (areGood, count) => {
    const records: Pick<Deployment, 'number' | 'restored' | 'state'>[] = [];
    const images: string[] = [];
    const add = (image: string, state: DeploymentState, restored = 0): void =>
      void records.push({ number: images.push(image), restored, state });
    const good: number[] = [];
    for (const [at, isGood] of [true, ...areGood].entries()) {
      add(`v${at}`, isGood ? SUCCEEDED : FAILED);
      const last = good.at(-1) ?? 0;
      if (isGood) good.push(records.length);
      else add(images[last - 1] ?? '', SUCCEEDED, last);
    }
    const versions = images.map((image, at) => ({ deployment: at + 1, images: [image] }));
    const kept = new Set(keptNumbers(records, count).flatMap((one) => imagesAt(versions, one)));
    for (const number of good.slice(-count)) assert.ok(kept.has(images[number - 1] ?? ''));
    assert.ok(kept.size <= count + 1);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('deployed images: a change by hand between two deployments → it stays with the earlier one', () => {
  const versions = [1, undefined, undefined, 3].map((deployment, at) => ({
    deployment,
    images: [`v${at}`],
  }));
  assert.deepEqual(imagesAt(versions, 2), ['v0', 'v2']);
});

test('deployed images: a stack → those of a pruned service and of a build under way stay, too', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const annotations = Annotations.create({ name: 'shop_web', labels: { [stackLabel]: 'shop' } });
  const revision = (number: number, image: string): ServiceRevision =>
    ServiceRevision.create({
      number,
      mark: DeploymentMark.create({ number }),
      spec: ServiceSpec.create({
        task: TaskSpec.create({ container: ContainerSpec.create({ image }) }),
      }),
    });
  await store.update((tx) => {
    tx.create('service', Service.create({ id: 'web', spec: ServiceSpec.create({ annotations }) }));
    putRevision(tx, 'worker', revision(1, 'worker'));
    for (const number of [1, 2, 3, 4]) {
      putRevision(tx, 'web', revision(number, `web${number}`));
      const removed = number === 3 ? { worker: 'shop_worker' } : {};
      putDeployment(tx, Deployment.create({ stack: 'shop', number, state: SUCCEEDED, removed }));
    }
    const reportedAt = timestampOfMs(clock.now());
    putDeployment(tx, Deployment.create({ stack: 'shop', id: 'x', images: ['new'], reportedAt }));
  });
  const kept = (count: number, laterMs = 0): string[] =>
    [...new Set(deployedImages(store.view, count, clock.now() + laterMs))].sort();
  assert.deepEqual(kept(3), ['new', 'web2', 'web3', 'web4', 'worker']);
  assert.deepEqual(kept(2, leaseMs), ['web3', 'web4']);
  assert.deepEqual(kept(0), ['new']);
});
