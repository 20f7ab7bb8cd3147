/** Samples what a container uses, as long as it exists. */
import { type Clock, sleep } from '#lib/clock';
import type { Runtime } from '../../runtime/types.ts';
import type { ContainerUsage } from '../usage.ts';
import { type ReadKernelFile, readUsage, type UsageSource } from './read-usage.ts';

/** As in Docker. */
const sampleMs = 1_000;

export interface UsageDeps {
  readonly runtime: Pick<Runtime, 'containers'>;
  readonly clock: Clock;
  readonly readKernelFile: ReadKernelFile;
}

export async function findSource(
  { runtime }: UsageDeps,
  id: string,
): Promise<UsageSource | 'stopped' | 'removed'> {
  const info = await runtime.containers.inspect(id);
  if (info === undefined) return 'removed';
  if (info.state !== 'running' && info.state !== 'paused') return 'stopped';
  const cgroup = await runtime.containers.cgroup(id);
  return { cgroup, pid: info.pid, hasOwnNetwork: info.request.netnsPath !== '' };
}

/**
 * Yields a sample each period, the first one at once; undefined while the container does not run.
 * Ends when the container is removed, and rejects with the signal's reason.
 */
export async function* watchUsage(
  id: string,
  deps: UsageDeps,
  signal: AbortSignal,
  periodMs = sampleMs,
): AsyncGenerator<ContainerUsage | undefined> {
  const { clock, readKernelFile } = deps;
  let source: UsageSource | undefined;
  for (;;) {
    let usage = source && readUsage(source, clock.now(), readKernelFile);
    if (usage === undefined) {
      // The runtime is only asked when the container has ended, and not for each sample.
      const found = await findSource(deps, id);
      if (found === 'removed') return;
      source = found === 'stopped' ? undefined : found;
      usage = source && readUsage(source, clock.now(), readKernelFile);
    }
    yield usage;
    await sleep(clock, periodMs, signal);
  }
}
