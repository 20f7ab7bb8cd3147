/** OpenTofu with Terraform's Docker provider takes `testdata/main.tf` from no swarm to none. */
import assert from 'node:assert/strict';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { must } from '#lib/assert';
import { deadlineMs } from '../membership/swarm.ts';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import type { CommandResult } from '../support/command.ts';
import { recordedPid } from '../support/lab-folder.ts';
import { waitFor } from '../support/wait.ts';
import {
  assertNothingLeft,
  awaitTasks,
  awaitUpdate,
  imageOf,
  testdata,
  type Version,
} from './support.ts';

const installed = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'shoal/terraform');
const plugins = join(installed, 'plugins');

export const skipWithoutOpenTofu: string | false =
  !existsSync(join(installed, 'complete')) &&
  'OpenTofu is missing: run "infra/tools.sh terraform true", which needs micromamba';

const folder = join(lab.directory, 'terraform');
const providerLog = join(folder, 'provider.log');

function tofu(...args: readonly string[]): Promise<CommandResult> {
  writeFileSync(providerLog, '');
  const logging = ['TF_LOG_PROVIDER=DEBUG', `TF_LOG_PATH=${providerLog}`];
  const command = [join(installed, 'bin', 'tofu'), `-chdir=${folder}`, ...args, '-no-color'];
  return lab.exec('m1', 'env', `HOME=${folder}`, ...logging, ...command);
}

async function mustTofu(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await tofu(...args);
  assert.equal(code, 0, `${stdout}${stderr}`);
  return stdout;
}

/** The provider adds the digest to a bare tag when it creates a service, and then plans to remove it. */
async function want(version: Version, replicas: number): Promise<void> {
  const path = `/distribution/${imageOf(version)}/json`;
  const { Descriptor } = await lab.get<{ Descriptor: { digest: string } }>('m1', path);
  const image = `${imageOf(version)}@${Descriptor.digest}`;
  const worker = `unix://${lab.socket('w1')}`;
  const variables = { image, replicas, worker, standalone_image: imageOf('1') };
  writeFileSync(join(folder, 'terraform.tfvars.json'), JSON.stringify(variables));
}

async function assertNoChanges(): Promise<void> {
  assert.match(await mustTofu('plan', '-detailed-exitcode'), /No changes/);
}

/** Applies the configuration, and checks that another run would change nothing. */
async function apply(version: Version, replicas: number): Promise<string> {
  await want(version, replicas);
  const output = await mustTofu('apply', '-auto-approve');
  await assertNoChanges();
  return output;
}

async function initialize(): Promise<void> {
  mkdirSync(folder);
  copyFileSync(join(testdata, 'main.tf'), join(folder, 'main.tf'));
  // conda-forge keeps the provider under a source of its own choice.
  const [host = ''] = readdirSync(plugins);
  const [owner = ''] = readdirSync(join(plugins, host));
  const providers = { docker: { source: `${host}/${owner}/docker` } };
  const settings = { terraform: { required_providers: providers } };
  writeFileSync(join(folder, 'providers.tf.json'), JSON.stringify(settings));
  await mustTofu('init', `-plugin-dir=${plugins}`);
}

/** Keeps the pull from ending until the provider has looked at the tasks. */
async function applyWithSlowPull(): Promise<CommandResult> {
  const registry = must(recordedPid(lab.path('switch', 'registry', '5000.proc')), 'it runs');
  process.kill(registry, 'SIGSTOP');
  const applying = tofu('apply', '-auto-approve');
  try {
    await waitFor('the provider counts the tasks', deadlineMs, async () =>
      readFileSync(providerLog, 'utf8').includes('progress: ['),
    );
  } finally {
    process.kill(registry, 'SIGCONT');
  }
  return applying;
}

export function terraform(): void {
  before(initialize);
  after(leaveAll);

  test('apply → forms the swarm, and runs a service and a container', async () => {
    assert.match(await apply('1', 1), /Apply complete! Resources: 8 added/);
    assert.deepEqual(
      (await lab.nodes('m1')).map(({ Status }) => Status.State),
      ['ready', 'ready'],
    );
    await awaitTasks('web', 1, '1');
    for (const url of ['http://10.77.0.21:8080/', 'http://10.77.0.11:8081/']) {
      await waitFor(url, deadlineMs, () => lab.mustExec('w1', 'curl', '-fsS', '-m', '5', url));
    }
  });

  test('more replicas → the first task stays', async () => {
    const [first = ''] = await awaitTasks('web', 1, '1');
    assert.match(await apply('1', 2), /0 added, 1 changed, 0 destroyed/);
    assert.ok((await awaitTasks('web', 2, '1')).includes(first));
  });

  test('another image → all tasks have it when apply ends', async () => {
    await want('2', 2);
    await mustTofu('apply', '-auto-approve');
    const running = (await lab.tasks('m1', 'web')).filter(
      ({ Status }) => Status.State === 'running',
    );
    const images = running.map(({ Spec }) => Spec.ContainerSpec.Image.split('@')[0]);
    assert.deepEqual(images, [imageOf('2'), imageOf('2')]);
    await awaitUpdate('web', 'completed');
    await assertNoChanges();
  });

  test('an image that is slow to pull and then exits → apply fails with the rollback', async () => {
    await want('broken', 2);
    const { code, stdout, stderr } = await applyWithSlowPull();
    assert.equal(code, 1, stdout);
    assert.match(stderr, /service rollback completed/);
    await awaitUpdate('web', 'rollback_completed');
    await awaitTasks('web', 2, '2');
    await want('2', 2);
    await assertNoChanges();
  });

  test('destroy → waits for the containers of the service, and leaves nothing', async () => {
    assert.match(await mustTofu('destroy', '-auto-approve'), /Resources: 8 destroyed/);
    await assertNothingLeft();
  });
}
