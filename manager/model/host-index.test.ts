import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { HostClaims } from '#model/edge/host-claims';
import { Annotations, Service, ServiceSpec } from '#proto/gen/swarm';
import { hostKeysOf, rivalKeysOf } from './host-index.ts';

function specOf(host: string): ServiceSpec {
  const annotations = Annotations.create({ labels: { 'shoal.route': host } });
  return ServiceSpec.create({ annotations });
}

test('host keys: any two hosts → they share a key exactly if two stacks cannot have them', async () => {
  const host = fc.constantFrom('a.test', 'x.a.test', 'y.a.test', '*.a.test', '*.x.a.test', 'local');
  const property = fc.property(host, host, fc.boolean(), (stored, wanted, isPrevious) => {
    const service = Service.create({ [isPrevious ? 'previousSpec' : 'spec']: specOf(stored) });
    const claims = new HostClaims();
    claims.add(service, { host: stored, path: '' });
    assert.equal(
      rivalKeysOf(specOf(wanted)).some((key) => hostKeysOf(service).includes(key)),
      claims.rivalOf('other', { host: wanted, path: '' }) !== undefined,
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 50, examples: [['x.a.test', '*.a.test', true]] });
});
