/** The flags for the API on the network: `-H tcp://` and those for TLS. */
import { isIP } from 'node:net';
import type { NetworkOptions, TcpAddress } from '#services/daemon/api/access/tls/options';
import { type OptionReader, unusable } from './option-reader.ts';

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
export function networkOptionsOf(read: OptionReader): NetworkOptions | undefined {
  const addresses = read
    .list('host')
    .filter(isTcpHost)
    .map((host) => {
      const address = addressOf(host);
      if (address === undefined)
        throw unusable(`-H ${host}: want tcp://HOST:PORT, such as tcp://0.0.0.0:2376`);
      return address;
    });
  if (addresses.length === 0) return undefined;
  const names = read.list('tls-san');
  const caFile = read.text('tlscacert');
  const certFile = read.text('tlscert');
  const keyFile = read.text('tlskey');
  const isTurnedOff = read.flag('tls') === false || read.flag('tlsverify') === false;
  if (isTurnedOff) throw unusable('-H tcp:// always needs TLS with client certificates');
  if ((caFile || certFile || keyFile) && !(certFile && keyFile)) {
    throw unusable('your own certificates need both --tlscert and --tlskey');
  }
  const wrong = names.find((name) => !isHostName(name));
  if (wrong !== undefined) throw unusable(`--tls-san ${wrong}: want a DNS name or an IP address`);
  return { addresses, names, caFile, certFile, keyFile };
}
