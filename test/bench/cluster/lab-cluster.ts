/** A swarm in infra/lab, of Shoal or of Docker. */
import { join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import type { Build } from '../../measure/options.ts';
import { checkout } from '../checkout.ts';
import { ageMs, watchDaemonBytes } from './accounting.ts';
import { type Cluster, hostsOf } from './cluster.ts';
import { archives } from './images.ts';
import { LabHosts } from './lab-hosts.ts';

export class LabCluster extends LabHosts implements Cluster {
  readonly isShoal: boolean;

  /** Runs the shoald of the build, unless the lab's `settings` name another daemon. */
  constructor(build: Build, settings: NodeJS.ProcessEnv = {}) {
    super(build, settings);
    this.isShoal = settings.SHOALD === undefined;
  }

  socket(host: string): string {
    return join(this.labDirectory, host, 'docker.sock');
  }

  protected override async startDaemons(): Promise<void> {
    const { managers, workers } = this;
    await this.lab(['up', '--managers', `${managers.length}`, '--workers', `${workers.length}`]);
    const images = join(this.directory, 'images');
    await mustRun(join(checkout.root, 'infra', 'images', 'whoami.sh'), [images]);
    for (const archive of archives) {
      await Promise.all(hostsOf(this).map((host) => this.#load(host, join(images, archive))));
    }
  }

  stop(host: string): Promise<void> {
    return this.lab(['stop', host]);
  }

  async startedAtMs(host: string): Promise<number> {
    const pid = await this.pid(host);
    return performance.now() - ageMs(pid);
  }

  keepBusy(host: string, processes: number): () => void {
    const loops = `${'while :; do :; done & pids="$pids $!"; '.repeat(processes)}read _; kill $pids`;
    const { stdin } = this.spawnOn(host, ['sh', '-c', loops], ['pipe', 'ignore', 'inherit']);
    return () => stdin?.end();
  }

  async containerdSocket(host: string): Promise<string> {
    return `/proc/${await this.pid(host)}/root/run/shoal/containerd/containerd.sock`;
  }

  powerOff(host: string): Promise<void> {
    return this.lab(['power-off', host]);
  }

  powerOn(host: string): Promise<void> {
    return this.lab(['power-on', host]);
  }

  async watchMemory(host: string): Promise<() => number> {
    return watchDaemonBytes(await this.pid(host));
  }

  async #load(host: string, archive: string): Promise<void> {
    await mustRun('curl', [
      '--silent',
      '--show-error',
      '--fail-with-body',
      ...['--unix-socket', this.socket(host)],
      ...['--header', 'Content-Type: application/x-tar'],
      ...['--data-binary', `@${archive}`],
      'http://localhost/images/load?quiet=1',
    ]);
  }
}
