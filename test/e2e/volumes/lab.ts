/** The lab of the tests for volumes. The S3 server's data and the ledgers' logs outlive it. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import { s3Command, s3PortCount } from '../../support/storage-tools.ts';
import { buildImages } from '../support/images.ts';
import { Lab } from '../support/lab.ts';
import { makeLabFolder } from '../support/lab-folder.ts';
import { waitFor } from '../support/wait.ts';

export const deadlineMs = 120_000;
const switchAddress = '10.77.0.254';
const s3Port = 8333;
export const s3Url = `s3:http://${switchAddress}:${s3Port}/backups`;

export const outside = makeLabFolder();
export const shared = join(outside, 'shared');

export class VolumesLab extends Lab {
  /** m1 always gets it, because a worker's tag does not count without a registry. */
  async loadBusybox(others: readonly string[]): Promise<void> {
    const hosts = [...new Set(['m1', ...others])];
    await buildImages(this.images);
    const archive = join(this.images, 'busybox.tar');
    await Promise.all(hosts.map((host) => this.mustDocker(host, 'load', '-qi', archive)));
  }

  /** Returns the server's pid. */
  startS3(): Promise<string> {
    const ports = Array.from({ length: s3PortCount }, (_, index) => s3Port + index);
    return this.spawn('switch', 's3', ...s3Command(join(outside, 's3'), switchAddress, ports));
  }

  async awaitS3(): Promise<void> {
    const curl = ['curl', '-s', '--noproxy', '*', `http://${switchAddress}:${s3Port}/`];
    await waitFor('the S3 server', deadlineMs, () => this.mustExec('switch', ...curl));
  }

  /** The newest operation on the volume. */
  async operation(volume: string, manager = 'm1'): Promise<OperationJson | undefined> {
    const all = await this.get<OperationJson[]>(manager, '/shoal/v1/volume-operations');
    return all.findLast(({ Volumes }) => Volumes.some(({ Name }) => Name === volume));
  }

  awaitPhase(volume: string, ...phases: readonly string[]): Promise<OperationJson> {
    return waitFor(`an operation on ${volume} is ${phases.join(' or ')}`, deadlineMs, async () => {
      const found = await this.operation(volume);
      if (found !== undefined && phases.includes(found.Phase)) return found;
      throw new Error(JSON.stringify(found));
    });
  }

  /**
   * Suspends the next process on the host whose command line matches. The result resolves to its
   * pid once that has happened.
   */
  async trap(host: string, pattern: string): Promise<() => Promise<string>> {
    const name = `trap-${host}`;
    rmSync(this.logOf(name), { force: true });
    const script =
      'until pid=$(pgrep --newest --full "$0") && kill -STOP "$pid"; do sleep 0.005; done; echo "$pid"';
    await this.spawn(host, name, 'sh', '-c', script, pattern);
    return () =>
      waitFor(`${pattern} runs on ${host}`, deadlineMs, async () => {
        const text = existsSync(this.logOf(name)) ? readFileSync(this.logOf(name), 'utf8') : '';
        return /^(\d+)$/m.exec(text)?.[1];
      });
  }

  async volumeNames(host: string): Promise<string[]> {
    const { Volumes } = await this.get<{ Volumes: { Name: string }[] }>(host, '/volumes');
    return Volumes.map(({ Name }) => Name).sort();
  }
}

export const lab = new VolumesLab();
