/** Reads the other nodes' addresses from the daemon's rules, which workers have, too. */
import { isIpAddress } from '#lib/ip/ip-address';
import type { RunCommand } from '#lib/process/command';
import { hostTable } from '#machine/network/names';
import type { Machine } from '../types.ts';

type TunnelPeers = Pick<Machine, 'tunnelPeers' | 'encryptedPeers' | 'tunnelPeersFailure'>;

/** What nft says about a table or set that does not exist. Its exit code is 1 for every error. */
const noSuchSet = /^Error: No such file or directory/m;

/** Returns the addresses, or why they could not be read. */
async function readSet(run: RunCommand, name: string): Promise<string[] | string> {
  const sets = await Promise.all(
    ['ip', 'ip6'].map((family) => run('nft', ['list', 'set', family, hostTable, name], '')),
  );
  const failed = sets.find(({ code, stderr }) => code !== 0 && !noSuchSet.test(stderr));
  if (failed) return failed.stderr.split('\n')[0] || `nft exited with ${failed.code}`;
  return sets.flatMap(({ stdout }) => stdout.split(/[\s,]+/).filter(isIpAddress));
}

/** Empty outside a swarm, where the sets do not exist. */
export async function readTunnelPeers(run: RunCommand): Promise<TunnelPeers> {
  const [tunnelPeers, encryptedPeers] = await Promise.all([
    readSet(run, 'tunnel_peers'),
    readSet(run, 'encrypted_peers'),
  ]);
  if (typeof tunnelPeers === 'string') return { tunnelPeersFailure: tunnelPeers };
  if (typeof encryptedPeers === 'string') return { tunnelPeersFailure: encryptedPeers };
  return { tunnelPeers, encryptedPeers };
}
