import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

function line(scope: string, node: string): string {
  const Actor = { ID: `${scope}-${node}`, Attributes: { 'node.id': 'id', 'node.name': node } };
  return `${JSON.stringify({ scope, Actor })}\n`;
}

function archived(...flags: readonly string[]): Promise<Outcome> {
  const body = line('swarm', 'w1') + line('local', 'w1') + line('local', 'w2');
  return shoal(['events', '--archive', '--format', '{{.Actor.ID}}', ...flags], {
    answers: { 'GET /shoal/v1/archive/events': { body } },
  });
}

test('events --archive → the cluster and all nodes, or the named ones; a cursor is refused', async () => {
  assert.equal((await archived()).out, 'swarm-w1\nlocal-w1\nlocal-w2\n');
  assert.equal((await archived('--node', 'w2,w3')).out, 'swarm-w1\nlocal-w2\n');
  assert.match((await archived('--after', '5')).err, /--archive takes no cursor/);
});
