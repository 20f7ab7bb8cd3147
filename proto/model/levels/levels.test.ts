import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { JoinRequest, Node, NodeDescription, NodeRole, VolumeSupport } from '#proto/gen/swarm';
import { requireOfManagers } from './managers.ts';
import { isDockerEngine, isTooOld, lacks, predates, supports } from './nodes.ts';
import { type Feature, levelOfVersion, ownLevel } from './table.ts';
import { levelOfDescription, levelOfJoin, ownJoinRequest, ownLevelFields } from './wire.ts';

const reports = { edge: { haproxyVersion: '' }, volumeSupport: VolumeSupport.create() };

/** What the releases from 0.1.0 to 0.5.0 each added to the description and to the join request. */
const added: readonly (readonly [Partial<NodeDescription>, Partial<JoinRequest>])[] = [
  [{ networkTables: true }, { addr: ':2377' }],
  [{ copiesImages: true, hostAccess: true, imageMounts: true }, { hostAccess: true }],
  [reports, { knowsHolds: true }],
  [{ httpChecks: true, oneOffTasks: true, secretEnv: true }, { knowsSecretEnv: true }],
  [{ knowsGatewayRange: true }, { knowsGatewayRange: true }],
];

function sentBy(level: number): { description: NodeDescription; join: JoinRequest } {
  const known = added.slice(0, level);
  return {
    description: NodeDescription.create(Object.assign({}, ...known.map(([fields]) => fields))),
    join: JoinRequest.create(Object.assign({}, ...known.map(([, fields]) => fields))),
  };
}

function managerOf(level: number): Node {
  const description = NodeDescription.create({ level });
  return Node.create({ id: `m${level}`, role: NodeRole.MANAGER, description });
}

describe('levels', () => {
  test('the messages of each release without a level → its level', () => {
    for (const level of [1, 2, 3, 4, 5]) {
      const { description, join } = sentBy(level);
      assert.deepEqual([levelOfDescription(description), levelOfJoin(join)], [level, level]);
    }
  });

  test('the messages of this version → its level, and all flags that 0.5.0 expects', () => {
    const description = NodeDescription.create({ ...ownLevelFields, ...reports });
    const join = ownJoinRequest(':2377');
    assert.deepEqual([levelOfDescription(description), levelOfJoin(join)], [ownLevel, ownLevel]);
    assert.deepEqual({ ...description, level: 0 }, sentBy(5).description);
    assert.deepEqual({ ...join, level: 0 }, sentBy(5).join);
  });

  test('the text of a version → its level, also for the version of the package', () => {
    const file = new URL('../../../package.json', import.meta.url);
    const { version } = JSON.parse(readFileSync(file, 'utf8'));
    const versions = ['0.1.0', '0.3.9', '0.4.0', '0.100.0', version];
    assert.deepEqual(versions.map(levelOfVersion), [1, 3, 4, ownLevel, ownLevel]);
  });

  test('each kind of node → it supports a feature, lacks it, or is not known yet', () => {
    const nodes = [Node.create({ id: 'new' }), ...[0, 3, 4, 99].map(managerOf)];
    const idsOf = (is: (node: Node, feature: Feature) => boolean): string[] =>
      nodes.filter((node) => is(node, 'alerts')).map(({ id }) => id);
    assert.deepEqual(idsOf(supports), ['m4', 'm99']);
    assert.deepEqual(idsOf(lacks), ['m0', 'm3']);
    assert.deepEqual(idsOf(predates), ['m3']);
    assert.deepEqual(idsOf(isDockerEngine), ['m0']);
    assert.deepEqual(idsOf(isTooOld), ['m3', 'm4']);
  });

  test('a manager that is still Docker’s → it blocks alerts, but not routes', () => {
    const view = { node: { all: () => [0, 2, 3, 4].map(managerOf) } };
    assert.throws(() => requireOfManagers(view, 'routes', 'no routes'), {
      message: 'no routes while managers run a version before 0.3.0: upgrade or demote m2',
    });
    assert.throws(() => requireOfManagers(view, 'alerts', 'no alerts'), /0\.4\.0: .* m0, m2, m3$/);
  });
});
