import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, it } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

describe('shoal dashboard', () => {
  const overview = 'GET /shoal/v1/overview';

  it('a bad port → refused before any request', async () => {
    const { code, err, seen } = await shoal(['dashboard', '--port', '65536']);
    assert.deepEqual([code, seen], [1, []]);
    assert.match(err, /--port "65536": want a number from 0 to 65535/);
  });

  it('a Docker Engine → says to choose a manager of Shoal', async () => {
    const { err } = await shoal(['dashboard'], {
      answers: { [overview]: { status: 404, body: {} } },
    });
    assert.match(err, /has no dashboard: choose a manager of Shoal/);
  });

  it('a port in use → says so, and prints no link', async (t) => {
    const other = createServer();
    await once(other.listen(0, '127.0.0.1'), 'listening');
    t.after(() => other.close());
    const { port } = other.address() as AddressInfo;
    const { out, err } = await shoal(['dashboard', '--port', String(port)], {
      answers: { [overview]: { body: {} }, 'GET /dashboard/': { body: {} } },
    });
    assert.equal(out, '');
    assert.match(err, /it is in use/);
  });
});
