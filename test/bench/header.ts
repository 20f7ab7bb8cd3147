/** The first lines of a benchmark's output: what is measured, with what, and on which machine. */
import { availableParallelism, cpus, release } from 'node:os';
import { run } from '../e2e/support/command.ts';
import type { BenchOptions } from '../measure/options.ts';
import { clientPath } from '../support/current-clients.ts';
import { git } from './checkout.ts';
import { findNomad } from './nomad/program.ts';

export type Peer =
  | 'buildah'
  | 'containerd'
  | 'dnsmasq'
  | 'docker'
  | 'docker-registry'
  | 'etcd'
  | 'nomad'
  | 'restic'
  | 'rsync'
  | 'traefik';

async function commandOf(peer: Peer): Promise<readonly string[]> {
  if (peer === 'nomad') return [(await findNomad()) ?? peer, '--version'];
  if (peer === 'restic') return [peer, 'version'];
  return peer === 'traefik' ? [clientPath(peer), 'version'] : [peer, '--version'];
}

async function versionOf(peer: Peer): Promise<string> {
  // Debian installs daemons in sbin. With the variable, Nomad does not look for a newer release.
  const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin`, CHECKPOINT_DISABLE: '1' };
  const { code, stdout } = await run('env', await commandOf(peer), { env });
  const version = code === 0 ? /\d+\.\d+(\.\d+)?/.exec(stdout)?.[0] : 'not installed';
  return `${peer} ${version ?? 'of unknown version'}`;
}

async function commitText(): Promise<string> {
  const commit = await git('rev-parse', '--short', 'HEAD');
  if (commit === undefined) return 'an unknown commit';
  return (await git('status', '--porcelain')) ? `${commit} with uncommitted changes` : commit;
}

export async function header(
  suite: string,
  peers: readonly Peer[],
  { old, rounds, quick, alone }: BenchOptions,
): Promise<string> {
  const against = old === undefined ? '' : ` against ${old.title}`;
  const length = `${rounds} ${quick ? 'quick ' : ''}${rounds === 1 ? 'round' : 'rounds'}`;
  const machine = `${availableParallelism()} cores (${cpus()[0]?.model}), Linux ${release()}`;
  const versions = alone ? [] : await Promise.all(peers.map(versionOf));
  return [
    `${suite}: Shoal at ${await commitText()}${against}, ${length}`,
    `Node.js ${process.versions.node}, ${machine}`,
    `peers: ${versions.join(', ') || 'none'}\n`,
  ].join('\n');
}
