/** A swarm of the released package is upgraded node by node, as the upgrade guide says. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually, type Host, hosts, root, type VmLab } from './lab.ts';
import { awaitPair, createPair } from './network.ts';
import { currentPackage, release } from './packages.ts';
import { assertWebOnBothNodes, awaitWeb } from './web.ts';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  version: string;
};

async function awaitVersions(lab: VmLab, ...expected: readonly string[]): Promise<void> {
  const format = '{{.Hostname}} {{.Status}} {{.EngineVersion}}';
  const lines = hosts.map((host, index) => `${host} Ready ${expected[index]}`);
  await eventually('the versions of the nodes', async () => {
    assert.equal(await lab.mustDocker('m1', 'node', 'ls', '--format', format), lines.join('\n'));
    return true;
  });
}

async function deploy(lab: VmLab): Promise<void> {
  await awaitVersions(lab, release.version, release.version);
  await lab.lengthenHeartbeat();
  await lab.loadImages(hosts);
  await lab.createService('web', '--replicas', '3', '--publish', '8080:80', 'whoami:1');
  await assertWebOnBothNodes(lab);
  await createPair(lab, 'vault', '--opt', 'encrypted');
  await awaitPair(lab, 'vault');
}

async function upgradeNode(lab: VmLab, host: Host, ...versions: readonly string[]): Promise<void> {
  const processes = (): Promise<string[][]> =>
    Promise.all(hosts.map((each) => lab.processes(each)));
  const before = await processes();
  await lab.lab('install', host, await currentPackage());
  await awaitVersions(lab, ...versions);
  await awaitWeb(lab);
  await awaitPair(lab, 'vault');
  assert.deepEqual(await processes(), before);
}

async function updateService(lab: VmLab): Promise<void> {
  const flags = ['--quiet', '--no-resolve-image', '--update-parallelism', '0'];
  await lab.mustDocker('m1', 'service', 'update', ...flags, '--image', 'whoami:2', 'web');
  await awaitWeb(lab);
  assert.match(await lab.sh('w1', 'curl --silent localhost:8080'), /^version: 2$/m);
}

export function upgrade(lab: VmLab): void {
  test(`${release.version} on both nodes → its services answer`, () => deploy(lab));
  test('the manager is upgraded → every container stays, and traffic crosses', () =>
    upgradeNode(lab, 'm1', version, release.version));
  test('the worker is upgraded → every container stays, and traffic crosses', () =>
    upgradeNode(lab, 'w1', version, version));
  test('a service update afterwards → replaces the containers of the release', () =>
    updateService(lab));
}
