/**
 * `docker plugin` with a real rclone plugin, through the lab's registry. The lab needs the hosts m1
 * and w1, daemons with `registryFlags`, and the demo images on w1.
 */
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { before, describe, test } from 'node:test';
import { mustRun } from '../support/command.ts';
import type { Lab } from '../support/lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';

const script = join(import.meta.dirname, '../../../infra/images/plugin.sh');
const remote = '10.77.0.254:5000/rclone:1';
const install = ['plugin', 'install', '--grant-all-permissions', '--alias', 'files', remote];

class Trial {
  readonly lab: Lab;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  /** The directory of the node that has the data of the volume. */
  get share(): string {
    return this.lab.path('w1', 'share');
  }

  docker(...args: readonly string[]): Promise<string> {
    return this.lab.mustDocker('w1', ...args);
  }

  async refusal(...args: readonly string[]): Promise<string> {
    const { code, stderr } = await this.lab.docker('w1', ...args);
    assert.notEqual(code, 0, args.join(' '));
    return stderr;
  }

  /** The plugin is the only process on the host with this argument. */
  async pid(): Promise<string> {
    return (await this.lab.exec('w1', 'pgrep', '-f', '^rclone .*--base-dir=/mnt ')).stdout.trim();
  }

  async create(name: string): Promise<void> {
    await this.docker('volume', 'create', '-d', 'files', '-o', 'remote=/data', name);
  }

  async read(volume: string): Promise<string> {
    const mount = `${volume}:/v`;
    return (await this.docker('run', '--rm', '-v', mount, 'busybox', 'cat', '/v/note')).trim();
  }
}

function installTests(trial: Trial): void {
  const { lab } = trial;

  test("install: on a worker, against the swarm's policy → refused until it allows devices", async () => {
    assert.match(await trial.refusal(...install), /policy does not allow devices/);
    await lab.mustShoal('m1', 'swarm update --allow devices');
    // rclone 1.73 hangs at its start if its state lists a mount.
    const settings = [`data.source=${trial.share}`, 'args=--forget-state'];
    await waitFor('the worker to learn the policy', 10_000, () =>
      trial.docker(...install, ...settings),
    );
    assert.match(await trial.docker('plugin', 'ls'), /files:latest .* true/);
    const listed = [await trial.docker('ps', '-a'), await trial.docker('image', 'ls', '-a')];
    assert.doesNotMatch(listed.join(), /rclone|files/);
  });

  test('a service with its volume → runs on the node that has the plugin', async () => {
    const mount = 'src=served,dst=/v,volume-driver=files,volume-opt=remote=/data';
    const flags = ['-d', '--name', 'reader', '--no-resolve-image', '--init=false'];
    const command = ['busybox', 'sh', '-c', 'trap exit TERM; sleep 1000 & wait'];
    await lab.mustDocker('m1', 'service', 'create', ...flags, '--mount', mount, ...command);
    await lab.awaitRunning('m1', 'reader', 1);
    const container = (await trial.docker('ps', '-q', '-f', 'name=reader')).trim();
    assert.equal(await trial.docker('exec', container, 'cat', '/v/note'), 'kept');
    assert.match(await trial.refusal('plugin', 'disable', 'files'), /in use by the volumes served/);
  });
}

function failureTests(trial: Trial): void {
  const { lab } = trial;

  test('the daemon is killed → the plugin and its mounts stay', long, async () => {
    const pid = await trial.pid();
    await lab.lab('kill', 'w1');
    await lab.lab('start', 'w1');
    await waitFor('the daemon', 10_000, () => trial.docker('plugin', 'ls'));
    assert.equal(await trial.read('served'), 'kept');
    assert.equal(await trial.pid(), pid);
  });

  test('the plugin is killed → it starts again, and serves new containers', long, async () => {
    const pid = await trial.pid();
    await lab.mustExec('w1', 'kill', '-KILL', pid);
    await waitFor('another process', 10_000, async () => ![pid, ''].includes(await trial.pid()));
    await trial.create('fresh');
    assert.equal(await trial.read('fresh'), 'kept');
  });

  test('upgrade → the settings stay; rm --force under a container → its data stays', async () => {
    await lab.mustDocker('m1', 'service', 'rm', 'reader');
    await trial.docker('plugin', 'disable', '--force', 'files');
    await trial.docker('plugin', 'upgrade', '--grant-all-permissions', 'files');
    await trial.docker('plugin', 'enable', 'files');
    await trial.create('last');
    await trial.docker('run', '-d', '--name', 'holder', '-v', 'last:/v', 'busybox', 'sleep', '999');
    await trial.docker('plugin', 'rm', '--force', 'files');
    await trial.docker('rm', '-f', 'holder');
    assert.equal(await readFile(join(trial.share, 'note'), 'utf8'), 'kept');
    assert.deepEqual(await readdir(lab.path('w1', 'data', 'plugins')), ['logs']);
    assert.equal(await trial.pid(), '');
  });
}

/** Builds the plugin on m1, and pushes it to the lab's registry. */
export async function publishPlugin(lab: Lab): Promise<void> {
  const context = lab.path('m1', 'plugin');
  await Promise.all([mustRun(script, [context]), lab.registry('up')]);
  await lab.mustDocker('m1', 'plugin', 'create', remote, context);
  await lab.mustDocker('m1', 'plugin', 'push', remote);
}

export function managedPluginTests(lab: Lab, published: () => Promise<void>): void {
  describe('managed plugins', long, () => {
    const trial = new Trial(lab);

    before(async () => {
      await Promise.all([published(), mkdir(trial.share)]);
      await writeFile(join(trial.share, 'note'), 'kept');
    });

    installTests(trial);
    failureTests(trial);
  });
}
