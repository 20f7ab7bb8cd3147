import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import { putRebuild } from '#model/rebuild/record';
import { inwardRoutes, outwardRoutes } from '#model/rebuild/rehearsal-routes';
import { NodeDescription, Rebuild, RebuildPhase } from '#proto/gen/swarm';
import { shoal } from '#services/cli/testing/shoal';
import { Site } from '../../access/testing/site.ts';
import { routeTable } from '../table.ts';

test('rehearsal: each route that writes → routes.ts says whether it acts outside', () => {
  const writes = routeTable
    .filter(({ verb }) => verb !== 'GET' && verb !== 'HEAD')
    .map(({ verb, pattern }) => `${verb} ${pattern}`);
  assert.deepEqual([...inwardRoutes, ...outwardRoutes.keys()].sort(), writes.sort());
});

describe('a rehearsal', () => {
  let site: Site;
  before(async () => {
    site = await Site.start();
    const { swarm, store } = site.api.backend;
    const membership = swarm.membership();
    swarm.membership = () => ({ ...membership, isRehearsal: true });
    const rebuild = Rebuild.create({ isRehearsal: true, phase: RebuildPhase.FINISHED });
    await store.update((tx) => {
      putRebuild(tx, rebuild);
      for (const node of tx.node.all()) {
        const description = NodeDescription.create({ ...node.description, level: ownLevel });
        tx.update('node', { ...node, description });
      }
    });
  });
  after(() => site.stop());

  async function run(line: string): Promise<string> {
    const { out, err } = await shoal(line.split(' '), { socket: site.api.socketPath });
    return out + err;
  }

  test('a command that would act outside → refused', async () => {
    const lines = [
      'swarm update --edge-address 192.0.2.100',
      'swarm update --acme-email admin@example.com',
      'volume create --opt type=nfs --opt o=addr=192.0.2.1 --opt device=:/files files',
      'image push example.com/web',
      'backup run --state',
    ];
    for (const line of lines) assert.match(await run(line), /this swarm is a rehearsal/);
    assert.match(await run('swarm update --allow devices'), /updated/);
  });

  test('a new service with a share and a log server → it is stored without them', async () => {
    const DriverConfig = { Options: { type: 'nfs', o: 'addr=192.0.2.1', device: ':/files' } };
    const Mounts = [
      { Type: 'volume', Source: 'files', Target: '/files', VolumeOptions: { DriverConfig } },
    ];
    const LogDriver = { Name: 'syslog', Options: { 'syslog-address': 'udp://192.0.2.1:514' } };
    const TaskTemplate = { ContainerSpec: { Image: 'web', Mounts }, LogDriver };
    await site.post('/services/create', { Name: 'web', TaskTemplate });
    const stored = JSON.stringify(site.api.backend.store.view.service.where('name', 'web'));
    assert.match(stored, /"source":"files"/);
    assert.doesNotMatch(stored, /192\.0\.2\.1/);
  });
});
