/** Random histories of containers, plugins and restarts. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { runs } from '#test/support/runs';
import type { ModelPlugin } from './testing/model-plugin.ts';
import { mountOf, PluginNode, remote } from './testing/plugin-node.ts';

const containers = ['a', 'b', 'c'];
const faults = ['kill', 'revive', 'hang', 'resume', 'daemon', 'reboot', 'wait'] as const;
const step = fc.oneof(
  fc.constantFrom(...faults),
  fc.record({ action: fc.constantFrom('start', 'stop'), id: fc.constantFrom(...containers) }),
);
const volumeOf = (id: string): string => (id === 'c' ? 'second' : 'first');

async function suffer(node: PluginNode, plugin: ModelPlugin, fault: (typeof faults)[number]) {
  if (fault === 'kill') plugin.kill();
  else if (fault === 'revive') plugin.restart();
  else if (fault === 'hang') plugin.hang();
  else if (fault === 'resume') plugin.resume();
  else if (fault === 'wait') await node.clock.advanceAsync(25_000);
  else if (fault === 'reboot') await node.reboot();
  else {
    // The calls of a real daemon end with its process.
    plugin.resume();
    await node.clock.advanceAsync(4_000);
    await node.restartDaemon();
  }
}

async function start(node: PluginNode, id: string): Promise<void> {
  if ((await node.runtime.containers.inspect(id))?.state === 'running') return;
  await node.finish(node.start(id));
  const { volume, isDead } = node.mounted.get(id) ?? {};
  assert.deepEqual({ volume, isDead }, { volume: volumeOf(id), isDead: false });
}

test('plugins: any faults → a container starts only on its data, and all mounts end', async () => {
  const history = fc.array(step, { minLength: 4, maxLength: 16 });
  const property = fc.property(fc.constantFrom('ids', 'count'), history, async (style, steps) => {
    // A late Unmount for a dead mount takes the count below zero: the plugin needs a restart.
    fc.pre(style === 'ids' || !steps.includes('kill') || !steps.includes('hang'));
    const node = await PluginNode.open();
    const plugin = await node.install('cloud', style);
    for (const id of containers) await node.create(id, mountOf(volumeOf(id), 'cloud', remote));
    for (const each of steps) {
      if (typeof each === 'string') await suffer(node, plugin, each);
      else if (each.action === 'stop') await node.stop(each.id);
      else await start(node, each.id).catch((error) => assert.ok(isShoalError(error), error));
    }
    plugin.resume();
    plugin.restart();
    await node.clock.advanceAsync(40_000);
    for (const { id, state } of await node.runtime.containers.list()) {
      if (state !== 'running') continue;
      const isBroken = (await node.brokenReason(id)) !== undefined;
      assert.equal(isBroken, node.mounted.get(id)?.isDead, `exactly a dead mount breaks ${id}`);
      await node.stop(id);
    }
    for (const id of containers) await start(node, id);
    for (const id of containers) await node.remove(id);
    assert.deepEqual([...node.host.table.keys()], []);
    for (const name of ['first', 'second']) await node.pluginVolumes.remove(name, [], false);
    assert.equal(plugin.volumes.size, 0);
  });
  await fc.assert(property, { seed: 29, numRuns: runs(300) });
});
