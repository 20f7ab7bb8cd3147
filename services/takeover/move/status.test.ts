import assert from 'node:assert/strict';
import { test } from 'node:test';
import { leftInDocker, type Status } from './status.ts';

test('status: all has moved, but a node is down in Docker → Docker is still needed', () => {
  const leftWith = (docker: string): string => {
    const nodes = [{ id: 'n1', hostname: 'w1', docker, shoal: 'ready' }];
    const status: Status = { phase: 'moving', groups: [], nodes, intruders: [], unknown: [] };
    return leftInDocker(status).join('\n');
  };
  assert.match(leftWith('down'), /node w1 is down in Docker, and may have containers/);
  assert.equal(leftWith('ready'), '');
  assert.equal(leftWith('absent'), '');
});
