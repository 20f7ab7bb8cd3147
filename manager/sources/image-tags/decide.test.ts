import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ReleaseCluster } from '#manager/tasks/orchestrator/release/testing/release-cluster';
import { followPolicyOf } from '#model/images/follow';
import { statusOf } from './decide.ts';

const digestOf = (letter: string): string => `sha256:${letter.repeat(64)}`;
const imageOf = (letter: string): string => `reg.test/web:1@${digestOf(letter)}`;

test('a canary is replaced → its digest has failed only if the stable image came back', async () => {
  const labels = { 'shoal.image.follow': '10m' };
  for (const [next, failed] of Object.entries({ a: [digestOf('b')], c: [] })) {
    const cluster = await ReleaseCluster.start({
      image: imageOf('a'),
      steps: '50%:manual',
      labels,
    });
    await cluster.update({ image: imageOf('b') });
    await cluster.update({ image: imageOf(next) });
    const { web: service, history: revisions } = cluster;
    const policy = must(followPolicyOf(service.spec), 'the service follows its tag');
    assert.deepEqual(statusOf({ service, policy, revisions }).failedDigests, failed);
  }
});
