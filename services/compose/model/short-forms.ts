/** The short forms of ports and volumes: `8080:80/udp`, `data:/var/lib/data:ro`. */
import { parseServicePorts } from '../../parse/port.ts';
import { chargeAt } from '../document/budget.ts';
import { errorAt, type Node, parsedAt } from '../document/node.ts';
import { text } from '../document/readers.ts';

export interface Port {
  readonly mode?: string;
  readonly target?: number;
  readonly published?: number;
  readonly protocol?: string;
  readonly host_ip?: string;
}

export interface Volume {
  readonly type?: string;
  readonly source?: string;
  readonly target?: string;
  readonly read_only?: boolean;
  readonly consistency?: string;
  readonly bind?: {
    readonly propagation?: string;
    readonly create_host_path?: boolean;
    readonly recursive?: string;
  };
  readonly volume?: { readonly nocopy?: boolean; readonly subpath?: string };
  readonly tmpfs?: { readonly size?: number; readonly mode?: number };
  readonly image?: { readonly subpath?: string };
}

/** Returns undefined for an address that means all addresses of the node. */
export function portAddress(address: string | undefined): string | undefined {
  return address === undefined || /^(0\.0\.0\.0|::)?$/.test(address) ? undefined : address;
}

/** Returns one entry per port of a range. */
export function shortPorts(node: Node): Port[] {
  const given = text(node);
  const ports = parsedAt(node, () => parseServicePorts(given));
  chargeAt(node, ports.length, 0);
  return ports.map(({ TargetPort, PublishedPort, Protocol, HostIP }) => ({
    mode: 'ingress',
    target: TargetPort,
    ...(PublishedPort === 0 ? {} : { published: PublishedPort }),
    protocol: Protocol,
    ...(portAddress(HostIP) === undefined ? {} : { host_ip: HostIP as string }),
  }));
}

const propagations = ['private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave'];
/** SELinux labels and hints for Docker Desktop. */
const withoutEffect = ['z', 'Z', 'cached', 'delegated', 'consistent'];

function withOptions(node: Node, volume: Volume, options: readonly string[]): Volume {
  let result = volume;
  for (const option of options) {
    if (option === 'ro') result = { ...result, read_only: true };
    else if (option === 'nocopy') result = { ...result, volume: { nocopy: true } };
    else if (propagations.includes(option)) result = { ...result, bind: { propagation: option } };
    else if (withoutEffect.includes(option)) node.source.ignored.add(`volumes:${option}`);
    else if (option !== 'rw') throw errorAt(node, `has the unknown option "${option}"`);
  }
  return result;
}

export function shortVolume(node: Node): Volume {
  const given = text(node);
  const parts = given.split(':');
  const [source = '', target, options, ...more] = parts;
  if (more.length > 0 || parts.includes('')) {
    throw errorAt(node, `must be SOURCE:TARGET:OPTIONS, not "${given}"`);
  }
  if (target === undefined) return { type: 'volume', target: source };
  const type = /^[./~]/.test(source) ? 'bind' : 'volume';
  return withOptions(node, { type, source, target }, options?.split(',') ?? []);
}
