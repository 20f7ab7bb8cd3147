/**
 * What a node has acknowledged survives a power cut. A sync also saves all that came before it, so
 * each way of syncing is the last one on some host before some cut.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { mustRun } from '../support/command.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { markedArchive, markLayer, publish, writeLabFile } from './marked-image.ts';

const deadlineMs = 60_000;
const env = { ...process.env, DOCKER_BUILDKIT: '0' };
const m1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);
const w1 = (...args: readonly string[]): Promise<string> => lab.mustDocker('w1', ...args);
const keeper = ['--network', 'none', '--name'];

async function cutPower(host: string): Promise<void> {
  await lab.lab('power-cut', host);
  await lab.lab('power-on', host);
  await waitFor(`${host} answers`, deadlineMs, () => lab.get(host, '/images/json'));
}

/** Reads a file of a container, which need not be able to run. */
async function fileOf(host: string, container: string, path: string): Promise<string> {
  const target = join(lab.directory, `read-${container}`);
  await lab.mustDocker(host, 'cp', `${container}:${path}`, target);
  return readFileSync(target, 'utf8');
}

async function markOf(host: string, image: string): Promise<string> {
  const id = (await lab.mustDocker(host, 'create', '--network', 'none', image, 'true')).trim();
  return fileOf(host, id, '/mark').finally(() => lab.mustDocker(host, 'rm', id));
}

async function buildCommand(host: string, name: string, steps: string): Promise<string[]> {
  mkdirSync(join(lab.directory, name));
  await writeLabFile(`${name}/Dockerfile`, steps);
  return ['-H', `unix://${lab.socket(host)}`, 'build', '-t', name, join(lab.directory, name)];
}

async function imagesOfManager(): Promise<void> {
  await m1('import', await writeLabFile('files.tar', await markLayer('imported')), 'imported');
  await m1('create', ...keeper, 'source', 'busybox', 'true');
  await m1('cp', await writeLabFile('mark', 'committed'), 'source:/mark');
  await m1('commit', 'source', 'committed');
  // buildah pushes its result into the node's registry.
  const build = await buildCommand('m1', 'built', 'FROM busybox\nRUN printf built >/mark');
  await mustRun('docker', build, { env });
  await m1('load', '-i', await markedArchive('loaded'));
  await m1('tag', 'loaded', 'tagged');
  await m1('network', 'create', 'kept');
  await m1('volume', 'create', '--label', 'a=b', 'kept');
  await m1('create', '--network', 'kept', '--name', 'created', 'loaded', 'cat', '/mark');
  await cutPower('m1');
  for (const name of ['imported', 'committed', 'built'])
    assert.equal(await markOf('m1', name), name);
  assert.equal(await markOf('m1', 'tagged'), 'loaded');
  assert.equal(await m1('volume', 'inspect', '-f', '{{.Labels.a}}', 'kept'), 'b\n');
  const started = await waitFor('the start', deadlineMs, () => m1('start', '-a', 'created'));
  assert.equal(started, 'loaded');
  assert.match(await mustRun('docker', build, { env }), /Using cache/);
}

async function imagesOfWorker(): Promise<void> {
  const pulled = await publish('pulled');
  const service = ['-d', '--name', 'copy', '--constraint', 'node.role==worker'];
  await m1('service', 'create', ...service, 'loaded', 'sleep', '1000');
  const [task] = await lab.awaitRunning('m1', 'copy', 1);
  await w1('pull', pulled);
  await cutPower('w1');
  await m1('service', 'rm', 'copy');
  assert.equal(await markOf('w1', pulled), 'pulled');
  assert.equal(await markOf('w1', task?.Spec.ContainerSpec.Image ?? ''), 'loaded');
}

async function imageOfTask(): Promise<void> {
  const image = await publish('unsynced');
  const service = ['-d', '--name', 'unsynced', '--constraint', 'node.role==worker'];
  await m1('service', 'create', ...service, image, 'sleep', '1000');
  const [task] = await lab.awaitRunning('m1', 'unsynced', 1);
  await cutPower('w1');
  await m1('service', 'rm', 'unsynced');
  assert.equal(await markOf('w1', task?.Spec.ContainerSpec.Image ?? ''), 'unsynced');
}

async function copiedFiles(): Promise<void> {
  await m1('run', '-d', ...keeper, 'running', '-v', 'kept:/kept', 'busybox', 'sleep', '1000');
  const archive = await writeLabFile('restore.tar', await markLayer('restored'));
  const restored = await lab.shoal('m1', 'volume', 'restore', '-i', archive, 'restored');
  assert.equal(restored.code, 0, restored.stderr);
  const file = await writeLabFile('copied', 'copied');
  for (const directory of ['/kept', '/tmp']) await m1('cp', file, `running:${directory}`);
  await cutPower('m1');
  assert.equal(await fileOf('m1', 'running', '/kept/copied'), 'copied');
  assert.equal(await fileOf('m1', 'running', '/tmp/copied'), 'copied');
  await m1('create', ...keeper, 'reader', '-v', 'restored:/v', 'busybox', 'true');
  assert.equal(await fileOf('m1', 'reader', '/v/mark'), 'restored');
}

async function cutDuringBuild(): Promise<void> {
  const steps = 'FROM 10.77.0.254:5000/pulled\nRUN echo waiting; sleep 1000';
  const client = spawn('docker', await buildCommand('w1', 'cut', steps), { env });
  let output = '';
  client.stdout.on('data', (chunk: Buffer) => {
    output += chunk;
  });
  await waitFor('the step', deadlineMs, async () => /^waiting/m.test(output))
    .then(() => cutPower('w1'))
    .finally(() => client.kill('SIGKILL'));
  const layers = lab.path('w1', 'data/build/cache/storage/overlay-layers/layers.json');
  await waitFor('the cache is empty', deadlineMs, async () => !existsSync(layers));
}

export function powerCuts(): void {
  test('import, commit, build, load, tag, network, volume, create → all whole', imagesOfManager);
  test('a copy from another node and a pull → whole', imagesOfWorker);
  test('a task has just pulled its image → whole at the next use', imageOfTask);
  test('a restore, and docker cp into a running container and its volume → whole', copiedFiles);
  test('during a build → the unsynced cache is dropped', cutDuringBuild);
}
