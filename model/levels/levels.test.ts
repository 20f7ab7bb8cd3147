import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { Node, NodeDescription, NodeRole } from '#proto/gen/swarm';
import { requireOfManagers } from '../checks/levels/managers.ts';
import { isDockerEngine, isTooOld, lacks, runsShoald, supports } from './nodes.ts';
import { oldestLevel, ownLevel, versionSupports } from './table.ts';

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
      idsOf((node) => supports(node, 'dialBack')),
      'own later',
    );
    assert.equal(
      idsOf((node) => lacks(node, 'dialBack')),
      older,
    );
  });

  test('the text of a version → whether it has a feature, also for that of the package', () => {
    const file = new URL('../../package.json', import.meta.url);
    const { version } = JSON.parse(readFileSync(file, 'utf8'));
    const found = ['0.6.9', '0.100.0', version].map((one) => versionSupports(one, 'dialBack'));
    assert.deepEqual(found, [false, true, true]);
  });

  test('managers lack a feature → it is refused with their names', () => {
    const view = { node: { all: () => nodes.slice(-3) } };
    assert.throws(() => requireOfManagers(view, 'restoresInto', 'no restore'), {
      message: 'no restore while managers run a version before 0.7.0: upgrade or demote previous',
    });
  });
});
