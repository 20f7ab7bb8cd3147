import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { unusedQueries, unusedQueryNamesMax } from '#model/images/unused-query';
import type { ImageNames } from '#proto/gen/shoal';
import { ContainerSpec, Mount, MountType, Service, ServiceSpec, TaskSpec } from '#proto/gen/swarm';
import { unusedImages } from './unused.ts';

const digestOf = (digit: number): string => `sha256:${String(digit).repeat(64)}`;
const images: readonly ImageNames[] = [0, 1, 2, 3].map((index) => ({
  id: digestOf(index),
  names: [`docker.io/library/app${index}:latest`],
  digests: [digestOf(index + 4)],
}));

/** The ways in which a spec can name the image with this index. */
function spellingsOf(index: number): readonly string[] {
  const [id, digest] = [digestOf(index), digestOf(index + 4)];
  const names = [`app${index}`, `index.docker.io/app${index}:latest`, `app${index}:{{.Task.Slot}}`];
  const pinned = [`other@${digest}`, `other:1@${digest}`, `app${index}:latest@${digestOf(9)}`];
  return [...names, ...pinned, id, id.slice(7), id.slice(7, 19), digest];
}

function specOf(reference: string, isMounted: boolean): ServiceSpec {
  const mounts = isMounted ? [Mount.create({ type: MountType.IMAGE, source: reference })] : [];
  const container = ContainerSpec.create({ image: isMounted ? 'other' : reference, mounts });
  return ServiceSpec.create({ task: TaskSpec.create({ container }) });
}

test('unused images: any services → exactly those that no current or previous spec names', async () => {
  const use = fc.record({
    index: fc.nat(3),
    spelling: fc.nat(9),
    isMounted: fc.boolean(),
    field: fc.constantFrom('spec', 'previousSpec'),
  });
  const property = fc.property(fc.array(use, { maxLength: 5 }), (uses) => {
    const services = uses.map(({ index, spelling, isMounted, field }) =>
      Service.create({ [field]: specOf(spellingsOf(index)[spelling] ?? '', isMounted) }),
    );
    const unused = images.filter((_, index) => !uses.some((each) => each.index === index));
    assert.deepEqual(
      unusedImages(services, images),
      unused.map(({ id }) => id),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('unused images: too many for one question → refused; the node splits them', () => {
  const many = Array.from({ length: unusedQueryNamesMax }, () => images).flat();
  assert.throws(() => unusedImages([], many), { code: 'invalid_argument' });
  assert.equal(unusedQueries(many).flatMap((query) => unusedImages([], query)).length, many.length);
});

test('unused images: a service is pinned to a digest that is only an alias → its image is used', () => {
  const alias = { id: digestOf(1), names: [`docker.io/library/app@${digestOf(2)}`], digests: [] };
  const service = Service.create({ spec: specOf(`app:1@${digestOf(2)}`, false) });
  assert.deepEqual(unusedImages([service], [alias]), []);
});
