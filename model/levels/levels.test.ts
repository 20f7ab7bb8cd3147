import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { Node, NodeDescription, NodeRole } from '#proto/gen/swarm';
import { refuseUnfitManager, requireOfManagers } from '../checks/levels/managers.ts';
import { obstacles, type SwarmView } from '../checks/levels/obstacles.ts';
import { isDockerEngine, isTooOld, lacks, runsShoald, supports } from './nodes.ts';
import { type Feature, levels, oldestLevel, ownLevel, versionSupports } from './table.ts';

// The table is empty when a version begins.
const feature = 'example' as Feature;
Object.assign(levels, { [feature]: ownLevel });

function manager(id: string, init?: Partial<NodeDescription>): Node {
  const description = init && NodeDescription.create(init);
  return Node.create({ id, role: NodeRole.MANAGER, description });
}

const nodes = [
  manager('unknown'),
  manager('engine', {}),
  manager('first', { networkTables: true }),
  manager('dropped', { level: oldestLevel - 1 }),
  manager('previous', { level: oldestLevel }),
  manager('own', { level: ownLevel }),
  manager('later', { level: 99 }),
];

function idsOf(is: (node: Node) => boolean): string {
  return nodes.flatMap((node) => (is(node) ? node.id : [])).join(' ');
}

describe('levels', () => {
  test('each kind of node → its program, and whether it is too old', () => {
    assert.equal(idsOf(isDockerEngine), 'engine');
    assert.equal(idsOf(runsShoald), 'first dropped previous own later');
    assert.equal(idsOf(isTooOld), 'first dropped');
  });

  test('each kind of node → it supports a feature, lacks it, or is not known yet', () => {
    const older = 'engine first dropped previous';
    assert.equal(
      idsOf((node) => supports(node, feature)),
      'own later',
    );
    assert.equal(
      idsOf((node) => lacks(node, feature)),
      older,
    );
  });

  test('the text of a version → whether it has a feature, also for that of the package', () => {
    const file = new URL('../../package.json', import.meta.url);
    const { version } = JSON.parse(readFileSync(file, 'utf8'));
    const found = ['0.7.9', '0.100.0', version].map((one) => versionSupports(one, feature));
    assert.deepEqual(found, [false, true, true]);
  });

  test('managers lack a feature → it is refused with their names', () => {
    const view = { node: { all: () => nodes.slice(-3) } };
    assert.throws(() => requireOfManagers(view, feature, 'no restore'), {
      message: 'no restore while managers run a version before 0.8.0: upgrade or demote previous',
    });
  });

  test('the swarm uses a feature → a node that lacks it cannot become a manager', () => {
    let use: string | false = false;
    Object.assign(obstacles, { [feature]: () => use });
    const promote = (lacked: string) => () =>
      refuseUnfitManager({} as SwarmView, 'w1', (one) => one === lacked);
    assert.doesNotThrow(promote(feature));
    use = 'the swarm has examples';
    assert.doesNotThrow(promote('another'));
    assert.throws(promote(feature), /w1 cannot become a manager: the swarm has examples.*upgrade/);
  });
});
