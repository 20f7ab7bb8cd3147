/** The header in which a manager names the user whose request it passes on. */
import type { Peer } from './types.ts';

/** gRPC allows only ASCII in a header, unless its name ends in `-bin`. */
export const actorHeader = 'shoal-actor-bin';

/** Only managers are believed: they may change anything anyway. The actor grants no rights. */
export function trustedActor(peer: Peer, header: string | Buffer | undefined): string | undefined {
  return peer.role === 'manager' ? header?.toString() : undefined;
}
