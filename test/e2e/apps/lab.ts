/** A lab for real applications. They run on the workers, and their clients on the first manager. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { EdgeLab } from '../edge/edge-lab.ts';
import { mustRun } from '../support/command.ts';
import type { TaskJson } from '../support/lab.ts';
import { assertDefaultRuntimes } from '../support/runtimes.ts';
import { waitFor } from '../support/wait.ts';

/** A client hangs if it has neither an answer nor an error after this time. */
export const deadlineMs = 120_000;
export const domain = 'site.test';
export const password = 'open-sesame';

const root = join(import.meta.dirname, '..', '..', '..');
/** Builds and first deployments unpack hundreds of megabytes. */
const timeoutMs = 15 * 60_000;

export function exampleFile(name: string): string {
  return join(root, 'examples', name, 'compose.yml');
}

/** The arguments of the `shoal` command with this word in the text at the head of an example. */
export function exampleCommand(name: string, word: string): string {
  const commands = readFileSync(exampleFile(name), 'utf8').match(/(?<=^# +shoal ).*/gm) ?? [];
  const command = commands.find((line) => line.includes(word));
  return command?.replaceAll("'", '') ?? assert.fail(`${name} has no command with ${word}`);
}

export class AppsLab extends EdgeLab {
  /** The root of the routes' certificates, once `trustRoutes` has run. */
  readonly rootFile = join(this.directory, 'root.pem');
  /** What containers from before an upgrade may still run. */
  protected readonly formerRuntime: string = '';

  constructor(workers: number, managers = 1) {
    super(managers, workers);
  }

  /** Fails unless each node has run the story's containers with the runtime that it should choose. */
  override async down(): Promise<void> {
    try {
      await assertDefaultRuntimes(this, this.formerRuntime);
    } finally {
      await super.down();
    }
  }

  async startWith(...images: readonly string[]): Promise<void> {
    await this.start();
    await this.loadApps(...images);
  }

  /** Loads the images, and keeps tasks away from the first manager. */
  async loadApps(...images: readonly string[]): Promise<void> {
    await this.loadStandIns(...images);
    await this.cli('node update --availability pause m1');
  }

  /** Only the first manager gets the images, and the other nodes copy them. */
  async loadStandIns(...images: readonly string[]): Promise<void> {
    const build = join(import.meta.dirname, 'images', 'build.sh');
    for (const name of images) {
      await this.cli('image load --input', (await mustRun(build, [name], { timeoutMs })).trim());
    }
  }

  /** The arguments of `node` that run `shoal` on the manager. */
  cliArguments(words: readonly string[]): string[] {
    const main = join(root, 'dist', 'services', 'cli', 'main.js');
    // Without the dashes, Node.js itself would read the file of `--env-file`.
    return ['--', main, '-H', `unix://${this.socket('m1')}`, ...words];
  }

  /** Runs `shoal` on the manager, with the variables of the examples. Throws if it fails. */
  cli(line: string, ...args: readonly string[]): Promise<string> {
    const words = this.cliArguments([...line.split(' '), ...args]);
    return mustRun('node', words, { env: { DOMAIN: domain }, timeoutMs });
  }

  /** crun needs cgroup v2, which has no memory controller if the machine gives that to v1. */
  async skipsWithoutMemoryLimits(t: TestContext): Promise<boolean> {
    const { MemoryLimit } = await this.get<{ MemoryLimit: boolean }>('m1', '/info');
    if (!MemoryLimit) t.skip("the hosts' cgroups lack the memory controller");
    return !MemoryLimit;
  }

  async createPassword(secret: string): Promise<void> {
    const file = join(this.directory, 'password');
    writeFileSync(file, `${password}\n`);
    await this.cli(`secret create ${secret}`, file);
  }

  /** The hosts share this machine's files, so a directory serves as the repository. */
  async createBackupTarget(): Promise<void> {
    await this.createPassword('backups');
    const url = join(this.directory, 'backups');
    await this.cli('backup target create share --password-secret backups --url', url);
  }

  async trustRoutes(): Promise<void> {
    writeFileSync(this.rootFile, await this.cli('route ca'));
  }

  deploy(
    example: string,
    stack: string,
    site = domain,
    ...flags: readonly string[]
  ): Promise<string> {
    const words = ['stack', 'deploy', stack, '-c', exampleFile(example), ...flags];
    return mustRun('node', this.cliArguments(words), { env: { DOMAIN: site }, timeoutMs });
  }

  /** Gives the image a new layer, as the next build or pull would. */
  async changeImage(image: string, base = image): Promise<void> {
    const container = (await this.mustDocker('m1', 'create', base)).trim();
    await this.mustDocker('m1', 'cp', join(root, 'LICENSE'), `${container}:/${container}`);
    await this.mustDocker('m1', 'commit', container, image);
    await this.mustDocker('m1', 'rm', '--volumes', container);
  }

  /** Starts an idle task on the manager. Returns the start of a command line that runs in it. */
  async startClient(image: string, network: string, name = 'client'): Promise<string[]> {
    await this.cli('node update --availability active m1');
    const place = `--network ${network} --constraint node.hostname==m1 --update-monitor 0s`;
    const logins = `--env PGPASSWORD=${password} --env MYSQL_PWD=${password}`;
    await this.cli(`service create --name ${name} ${place} ${logins} ${image} sleep 1d`);
    await this.cli('node update --availability pause m1');
    const { container } = await this.placeOf(name);
    return ['docker', '-H', `unix://${this.socket('m1')}`, 'exec', '-i', container];
  }

  /** Waits until a replica runs, and returns where. */
  placeOf(service: string, slot = 1): Promise<{ host: string; container: string }> {
    return waitFor(`${service}.${slot} runs`, deadlineMs, async () => {
      const task = (await this.tasks('m1', service)).find((t) => t.Slot === slot && isServing(t));
      const node = (await this.nodes('m1')).find(({ ID }) => ID === task?.NodeID);
      const container = task?.Status.ContainerStatus?.ContainerID ?? '';
      return node && { host: node.Description.Hostname, container };
    });
  }

  /** Does planned work, and checks that it has stopped tasks, each of them with exit code 0. */
  async planned(work: () => Promise<unknown>): Promise<void> {
    const list = (): Promise<TaskJson[]> => this.get('m1', '/tasks');
    const before = new Set((await list()).filter(isServing).map(({ ID }) => ID));
    await work();
    const stopped = await waitFor('the former tasks have ended', deadlineMs, async () => {
      const tasks = (await list()).filter((task) => before.has(task.ID) && !isServing(task));
      return tasks.every(({ Status }) => Status.State !== 'running') && tasks;
    });
    assert.notEqual(stopped.length, 0, 'no task was stopped');
    for (const { Spec, Status } of stopped) {
      const found = `${Spec.ContainerSpec.Image}: ${JSON.stringify(Status)}`;
      assert.equal(Status.ContainerStatus?.ExitCode, 0, found);
    }
  }

  /**
   * Switches the host off, and makes a change that would replace the members of a database. Checks that
   * it stops none, and says why. The update goes on when the host is back.
   */
  async changeWithout(
    host: string,
    service: string,
    change: () => Promise<unknown>,
  ): Promise<void> {
    await this.powerOff(host);
    const serving = async (): Promise<string[]> =>
      (await this.tasks('m1', service))
        .filter(isServing)
        .map(({ ID }) => ID)
        .sort();
    const before = await waitFor('two members', deadlineMs, async () => {
      const ids = await serving();
      return ids.length === 2 && ids;
    });
    await assert.rejects(change(), /members of one database.*--update-parallelism 2/);
    assert.deepEqual(await serving(), before);
    await this.powerOn(host);
    await waitFor(`the update of ${service}`, 5 * deadlineMs, async () => {
      const state = await this.cli('service inspect --format {{.UpdateStatus.State}}', service);
      return state.trim() === 'completed' && (await serving()).every((id) => !before.includes(id));
    });
  }

  /** Cuts a host off until the leader has declared it down. */
  async cutShortly(host: string): Promise<void> {
    await this.lab('partition', host);
    await this.awaitState(host, 'down');
    await this.lab('heal');
    await this.awaitState(host, 'ready');
  }

  async powerOff(host: string): Promise<void> {
    await this.lab('power-off', host);
    await this.awaitState(host, 'down');
  }

  async powerOn(host: string): Promise<void> {
    await this.lab('power-on', host);
    await this.awaitState(host, 'ready');
  }
}

function isServing({ DesiredState, Status }: TaskJson): boolean {
  return DesiredState === 'running' && Status.State === 'running';
}
