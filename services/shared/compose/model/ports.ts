/** Reads `ports`: the long form, and short ones such as `8080:80/udp`. */
import { portsMax } from '#model/base/limits';
import { addressOf, parseServicePorts, publishedRange } from '../../parse/port.ts';
import { chargeAt } from '../document/budget.ts';
import { warnAt } from '../document/findings.ts';
import { errorAt, isMap, type Node, parsedAt } from '../document/node.ts';
import { count, list, oneOf, parsed, type Reader, shape, text } from '../document/readers.ts';

export interface Port {
  readonly mode?: string;
  readonly target?: number;
  readonly published?: number;
  readonly protocol?: string;
  readonly host_ip?: string;
}

/** Leaves out an address that means all addresses of the node. */
function boundTo(address: string | undefined): Pick<Port, 'host_ip'> {
  return address === undefined || /^(0\.0\.0\.0|::)?$/.test(address) ? {} : { host_ip: address };
}

function shortPorts(node: Node): Port[] {
  const given = text(node);
  return parsedAt(node, () => parseServicePorts(given)).map((port) => ({
    mode: 'ingress',
    target: port.TargetPort,
    ...(port.PublishedPort === 0 ? {} : { published: port.PublishedPort }),
    protocol: port.Protocol,
    ...boundTo(port.HostIP),
  }));
}

const published: Reader<number[]> = (node) =>
  /^$|^\d+-/.test(text(node)) ? parsed(publishedRange)(node) : [count(node)];

const longForm = shape(
  {
    target: count,
    published,
    protocol: oneOf('tcp', 'udp', 'sctp'),
    mode: oneOf('ingress', 'host'),
    host_ip: parsed((address) => address && addressOf(address, address)),
  },
  { ignored: ['name', 'app_protocol'] },
);

function longPorts(node: Node): Port[] {
  const { host_ip, published = [], ...rest } = longForm(node);
  if (rest.target === undefined) throw errorAt(node, 'has no target');
  const port = { ...rest, ...boundTo(host_ip) };
  return published.length === 0 ? [port] : published.map((one) => ({ ...port, published: one }));
}

/** Returns one entry per port of a range. */
export function portsOf(node: Node): Port[] {
  const all = isMap(node.value) ? longPorts(node) : shortPorts(node);
  chargeAt(node, all.length, 0);
  if (all.length > 1 && all[0]?.target === all[1]?.target) {
    warnAt(
      node,
      'has a range of published ports for one target. Shoal and docker stack publish all of ' +
        'them; Compose picks a free one. List the ports that you want, or only the target for a ' +
        'free port',
    );
  }
  return all;
}

/** Is equal for entries that publish the same port in the same place. */
export function portKey({ host_ip, published, target, protocol = 'tcp' }: Port): string {
  return [host_ip, published ?? 0, target, protocol].join(' ');
}

export const ports: Reader<Port[]> = (node) => {
  const byKey = new Map<string, Port>();
  for (const item of list((one) => one)(node)) {
    for (const port of portsOf(item)) {
      const { mode = 'ingress' } = byKey.get(portKey(port)) ?? port;
      if (mode !== (port.mode ?? 'ingress')) warnAt(item, 'replaces an entry of another mode');
      byKey.set(portKey(port), port);
    }
  }
  if (byKey.size <= portsMax) return [...byKey.values()];
  throw errorAt(node, `has ${byKey.size} ports, a service may have ${portsMax}`);
};
