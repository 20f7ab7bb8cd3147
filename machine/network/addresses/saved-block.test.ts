import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { loadLocalBlock, savedLocalBlock } from './saved-block.ts';

test('local block: chosen once → kept until a route of the node overlaps, then replaced', async () => {
  const dataRoot = await mkdtemp(join(tmpdir(), 'shoal-block-'));
  const kernel = new ModelKernel();
  const route = (destination = ''): Promise<void> =>
    kernel.apply(undefined, [{ kind: 'replace-route', destination, device: 'lo' }]);
  await route('default');
  let resolvConf = 'nameserver 10.0.0.1\n';
  const readResolvConf = () => resolvConf;
  const load = (...managers: string[]) =>
    loadLocalBlock(dataRoot, { disk, kernel, log: nullLogger, readResolvConf }, managers);
  try {
    assert.equal(await savedLocalBlock(dataRoot, disk), undefined);
    const first = await load();
    assert.equal(await savedLocalBlock(dataRoot, disk), first);
    assert.equal(await readFile(join(dataRoot, 'local-block'), 'utf8'), `${first}\n`);
    await route('172.31.0.0/16');
    assert.equal(await load(), first);
    await route(first);
    const second = await load();
    assert.notEqual(second, first);
    resolvConf = `nameserver ${second?.replace('.0.0/16', '.0.10')}\n`;
    const third = await load();
    assert.notEqual(third, second, "the node's DNS server is there");
    assert.notEqual(
      await load(third?.replace('.0.0/16', '.9.9:2377') ?? ''),
      third,
      'a manager is there',
    );
    await rm(join(dataRoot, 'local-block'));
    await route('172.16.0.0/12');
    await route('192.168.0.0/16');
    assert.equal(await load(), undefined, 'none is free');
  } finally {
    await rm(dataRoot, { recursive: true, force: true });
  }
});
