/** Faults of a host's disk, for the features that aim them. */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import type { DiskTrouble } from '../host-disk.ts';

/** Shorter than the 4 s between two looks of the node, and longer than the leader's patience. */
const troublesMs = [50, 400, 2_000, 8_000, 20_000, 40_000];
/** With a little space, work fails halfway. */
const freeBytesChoices = [0, 0, 0, 2_000, 100_000];
const restartWithinMs = 120_000;

/** Resolves when the disk takes writes again. Does nothing if it has such a fault already. */
export async function refuseWrites(
  cluster: SimCluster,
  random: Random,
  host: SimHost,
  kind: DiskTrouble['kind'],
): Promise<void> {
  const { disk } = host;
  if (disk.trouble !== undefined || cluster.isCalm) return;
  const [freeBytes, isCopyOnWrite] = [pick(random, freeBytesChoices), random.integer(2) === 0];
  disk.trouble = kind === 'full' ? { kind, freeBytes, isCopyOnWrite } : { kind };
  const space = ` (${freeBytes} bytes free${isCopyOnWrite ? ', copy on write' : ''})`;
  const detail = kind === 'full' ? space : '';
  await cluster.fault(`${kind} disk`, [host], pick(random, troublesMs), { detail });
  disk.trouble = undefined;
}

/** Ends the daemon in one of three ways and starts it again at once. */
export async function restartDaemon(
  cluster: SimCluster,
  host: SimHost,
  kind: 'restart' | 'kill' | 'power cut',
  meanwhile?: () => void,
): Promise<void> {
  if (host.daemon === undefined || cluster.isCalm) return;
  const over = cluster.fault(kind, [host], 300);
  if (kind === 'restart') await host.stop(restartWithinMs);
  else if (kind === 'kill') host.kill();
  else host.powerCut();
  meanwhile?.();
  await over;
  host.start();
}

/** Empties the file, cuts it, flips one of its bits or deletes it. Does nothing if it is missing. */
export function damageFile(cluster: SimCluster, random: Random, host: SimHost, path: string): void {
  const { memory } = host.disk;
  if (!memory.has(path)) return;
  const at = random.integer(Math.max(1, memory.contentOf(path).length));
  const [how, damage] = pick<[string, () => void]>(random, [
    ['is emptied', () => memory.cut(path, 0)],
    [`is cut to ${at} bytes`, () => memory.cut(path, at)],
    [`has a flipped bit in byte ${at}`, () => memory.flipBit(path, at, random.integer(8))],
    ['is deleted', () => memory.erase(path)],
  ]);
  damage();
  void cluster.fault('damaged file', [host], 0, { detail: `: ${path} ${how}` });
}
