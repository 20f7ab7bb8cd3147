import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReportTablesRequest } from '#proto/gen/shoal';
import { Node } from '#proto/gen/swarm';
import { type Sight, sightIn } from '../network-tables/sight.ts';
import { Links } from './links.ts';

test('links: two of 1,000 nodes lose their tunnels → both are cut off, without a look at each pair', () => {
  const ids = Array.from({ length: 1_000 }, (_, at) => `n${at}`);
  const lost = ['n5', 'n700'];
  const ofLost = sightIn(ReportTablesRequest.create({ silentNodes: ids }));
  const ofOthers = sightIn(ReportTablesRequest.create({ silentNodes: lost }));
  let looks = 0;
  const sightOf = (id: string): Sight => {
    looks++;
    return lost.includes(id) ? ofLost : ofOthers;
  };
  const nodes = ids.map((id) => Node.create({ id }));
  const links = new Links(nodes, { sightOf, probes: () => true });
  const cutOff = ids.filter((id) => links.isCutOff(id));
  assert.deepEqual(cutOff, lost);
  assert.ok(looks < 50 * ids.length, `${looks} looks`);
});
