/** The story `harmless` does the same with real containers, which also write files. */
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { parse } from 'yaml';
import { must } from '#lib/assert';
import { putTarget } from '#model/backups/targets';
import { ownLevel } from '#model/levels/table';
import { BackupTarget, BackupTargetSpec, NodeDescription } from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { makeImage } from '#services/daemon/api/testing/objects';
import { shoal } from '../../testing/shoal.ts';

const examples = join(import.meta.dirname, '../../../../examples');
const names = readdirSync(examples).filter((name) => name !== 'README.md');

describe('the examples', () => {
  let harness: Harness;
  let folder = '';

  beforeEach(async () => {
    harness = await Harness.start();
    folder = mkdtempSync(join(tmpdir(), 'shoal-examples-'));
    const { backend } = harness;
    await backend.store.update((tx) => {
      for (const node of tx.node.all()) {
        const edge = { haproxyVersion: '2.6' };
        const description = NodeDescription.create({
          ...node.description,
          level: ownLevel,
          edge,
        });
        tx.update('node', { ...node, description });
      }
      putTarget(tx, BackupTarget.create({ spec: BackupTargetSpec.create({ name: 'nas' }) }));
    });
    const targetDigest = `sha256:${'d'.repeat(64)}`;
    backend.builds.build = async ({ context, tags }) => {
      // The client cannot finish sending a context that is larger than the socket's buffers.
      if (context.kind === 'archive') await buffer(context.archive);
      const images = tags.map((tag) => makeImage(tag, 'a', { digest: '', targetDigest }));
      backend.runtime.imageFacts = [...backend.runtime.imageFacts, ...images];
      return must(images[0], 'a build has a tag').configDigest;
    };
  });
  afterEach(async () => {
    await harness.stop();
    rmSync(folder, { recursive: true });
  });

  async function mustShoal(line: string, ...args: readonly string[]): Promise<string> {
    const options = {
      socket: harness.socketPath,
      env: { DOMAIN: 'site.test', COMPOSE_PROJECT_NAME: 's', HOME: folder },
    };
    const { code, out, err } = await shoal([...line.split(' '), ...args], options);
    assert.equal(code, 0, err);
    return out;
  }

  for (const name of names) {
    test(`${name}: another variable for each service, twice → no --yes is needed`, async () => {
      const file = join(examples, name, 'compose.yml');
      const { services, secrets = {} } = parse(await mustShoal('stack config -c', file));
      for (const secret of Object.values<Loose>(secrets))
        await mustShoal('secret create', secret.name, file);
      const deploy = (...flags: readonly string[]): Promise<string> =>
        mustShoal('stack deploy --build --detach --resolve-image never s -c', file, ...flags);
      await deploy();
      for (const round of [1, 2]) {
        const changes = Object.keys(services).map((key) => [key, { environment: { round } }]);
        const change = join(folder, 'change.yml');
        writeFileSync(change, JSON.stringify({ services: Object.fromEntries(changes) }));
        const output = await deploy('-c', change);
        assert.equal(output.match(/^Updating service/gm)?.length, changes.length, output);
      }
    });
  }
});
