import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemClock } from '#lib/clock';
import { nullLogger as log } from '#lib/log';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { NodeConditions } from '#machine/conditions/node-conditions';
import { Site } from '../testing/site.ts';
import { dayMs } from './credentials.ts';

test('--tlscert and --tlscacert: each nears its end → a condition four weeks before', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-tls-'));
  t.after(() => rm(folder, { recursive: true }));
  const endingIn = (days: number) => serverCertificate(['a'], systemClock.now() + days * dayMs);
  const [server, later] = [endingIn(100), endingIn(200)];
  const [caFile, certFile] = [join(folder, 'ca'), join(folder, 'both')];
  await writeFile(caFile, server.root + later.root);
  await writeFile(certFile, server.leaf + server.key);
  const site = await Site.start({ caFile, certFile, keyFile: certFile });
  t.after(() => site.stop());
  const conditions = new NodeConditions({ log });
  Object.assign(site.api.backend, { conditions });
  const after = async (days: number): Promise<string[]> => {
    site.clock.jump(days * dayMs);
    await site.clock.advanceAsync(3_600_000);
    return conditions.all.map(({ message }) => message.replace(/^.* of | at .*/g, ''));
  };
  assert.deepEqual(await after(71), []);
  assert.deepEqual(await after(2), ['--tlscert expires']);
  assert.deepEqual(await after(100), ['--tlscert expired', '--tlscacert expires']);
  assert.ok(conditions.all.every(({ refusesTasks }) => !refusesTasks));
});
