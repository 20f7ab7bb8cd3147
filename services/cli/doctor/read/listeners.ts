/** Parses the sockets in /proc/net that accept packets or connections. Pure. */
import type { Listener } from '../types.ts';

/** The states LISTEN of TCP and UNCONN of UDP. */
const states = { tcp: '0A', udp: '07' } as const;

/** `text` is the content of /proc/net/tcp, udp, or their versions for IPv6. */
export function parseListeners(text: string, protocol: 'tcp' | 'udp'): Listener[] {
  return text.split('\n').flatMap((line) => {
    const match = /^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ ([0-9A-F]{2}) /.exec(line);
    if (match === null || match[3] !== states[protocol]) return [];
    const [, address = '', port = ''] = match;
    return [{ protocol, port: Number.parseInt(port, 16), isOnAllAddresses: /^0+$/.test(address) }];
  });
}
