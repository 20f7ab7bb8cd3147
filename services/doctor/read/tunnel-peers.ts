/** Reads the other nodes' addresses from the daemon's rules, which workers have, too. */
import { isIpAddress } from '#lib/ip/ip-address';
import type { RunCommand } from '#lib/process/command';
import { hostTable } from '#machine/network/names';
import type { Machine } from '../types.ts';

type TunnelPeers = Pick<Machine, 'tunnelPeers' | 'tunnelPeersFailure'>;

/** What nft says about a table or set that does not exist. Its exit code is 1 for every error. */
const noSuchSet = /^Error: No such file or directory/m;

/** Empty outside a swarm, where the sets do not exist. */
export async function readTunnelPeers(run: RunCommand): Promise<TunnelPeers> {
  const sets = await Promise.all(
    ['ip', 'ip6'].map((family) =>
      run('nft', ['list', 'set', family, hostTable, 'tunnel_peers'], ''),
    ),
  );
  const failed = sets.find(({ code, stderr }) => code !== 0 && !noSuchSet.test(stderr));
  if (failed) {
    return { tunnelPeersFailure: failed.stderr.split('\n')[0] || `nft exited with ${failed.code}` };
  }
  return { tunnelPeers: sets.flatMap(({ stdout }) => stdout.split(/[\s,]+/).filter(isIpAddress)) };
}
