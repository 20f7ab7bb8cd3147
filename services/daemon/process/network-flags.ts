/** The flags for the API on the network: `-H tcp://` and those for TLS. */
import { isIP } from 'node:net';
import type { NetworkOptions, TcpAddress } from '#services/api/access/tls/options';

export interface NetworkFlags extends Omit<NetworkOptions, 'addresses'> {
  readonly hosts: readonly string[];
  /** The config file sets `tls` or `tlsverify` to false. */
  readonly isTurnedOff: boolean;
}

const defaultPort = 2376;
const portMax = 65_535;
const namePattern = /^(?=.{1,253}$)[\w-]+(\.[\w-]+)*$/;

export function isTcpHost(host: string): boolean {
  return host.startsWith('tcp://');
}

const isHostName = (name: string): boolean => isIP(name) !== 0 || namePattern.test(name);

/** As for dockerd, an address without a host means loopback. */
function addressOf(text: string): TcpAddress | undefined {
  const match = /^tcp:\/\/(?:\[(.+)\]|([^:/]*))(?::(\d+))?\/?$/.exec(text);
  const host = match?.[1] ?? (match?.[2] || '127.0.0.1');
  const port = Number(match?.[3] ?? defaultPort);
  return match && isHostName(host) && port > 0 && port <= portMax ? { host, port } : undefined;
}

/** Undefined without `-H tcp://`. */
export function networkOptionsOf(
  { hosts, isTurnedOff, ...options }: NetworkFlags,
  invalid: (message: string) => Error,
): NetworkOptions | undefined {
  const addresses = hosts.filter(isTcpHost).map((host) => {
    const address = addressOf(host);
    if (address === undefined)
      throw invalid(`-H ${host}: want tcp://HOST:PORT, such as tcp://0.0.0.0:2376`);
    return address;
  });
  if (addresses.length === 0) return undefined;
  const { caFile, certFile, keyFile, names } = options;
  if (isTurnedOff) throw invalid('-H tcp:// always needs TLS with client certificates');
  if ((caFile || certFile || keyFile) && !(certFile && keyFile)) {
    throw invalid('your own certificates need both --tlscert and --tlskey');
  }
  const wrong = names.find((name) => !isHostName(name));
  if (wrong !== undefined) throw invalid(`--tls-san ${wrong}: want a DNS name or an IP address`);
  return { ...options, addresses };
}
