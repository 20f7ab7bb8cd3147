import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, test } from 'node:test';
import { serveAgent } from './agents.ts';

describe('a forwarded ssh agent', () => {
  test('a step connects → it talks to the client, until the build ends', async (t) => {
    const directory = await mkdtemp(join(tmpdir(), 'shoal-agent-'));
    t.after(() => rm(directory, { recursive: true }));
    const echo = new PassThrough();
    const close = await serveAgent(join(directory, 'socket'), () => echo);
    t.after(close);
    const step = connect(join(directory, 'socket'));
    step.write('keys?');
    assert.equal(String((await once(step, 'data'))[0]), 'keys?');
    const ends = [step, echo].map((each) => new Promise((resolve) => each.once('close', resolve)));
    close();
    await Promise.all(ends);
  });

  test('a path that is too long for a socket → refused, not cut', async () => {
    const path = join(tmpdir(), 'a'.repeat(110));
    await assert.rejects(
      serveAgent(path, () => new PassThrough()),
      /shorter --exec-root/,
    );
  });
});
