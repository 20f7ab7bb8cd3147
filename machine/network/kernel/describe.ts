/** Describes operations for error messages, in the words of `ip`, `bridge` and `nft`. Pure. */
import { localTable, type Route, type Rule } from './objects.ts';
import type {
  Backend,
  Balancer,
  Element,
  LinkChange,
  LinkType,
  NewLink,
  Operation,
  TableChange,
} from './operations.ts';

export function describeOperation(operation: Operation): string {
  const [verb = ''] = operation.kind.split('-');
  switch (operation.kind) {
    case 'add-namespace':
      return operation.pid === undefined
        ? `netns add ${operation.name}`
        : `netns attach ${operation.name} ${operation.pid}`;
    case 'delete-namespace':
      return `netns delete ${operation.name}`;
    case 'add-link':
      return describeNewLink(operation, operation.type);
    case 'set-link':
      return describeLinkChange(operation);
    case 'delete-link':
      return `link delete ${operation.name}`;
    case 'replace-address': {
      const { address, device, hasBroadcast, isLinkLocal, hasNoRoute } = operation;
      const option = address.includes(':') ? 'nodad' : hasBroadcast && 'brd +';
      const flags = [isLinkLocal && 'scope link', hasNoRoute && 'noprefixroute'];
      return words(`address replace ${address} dev ${device}`, option, ...flags);
    }
    case 'delete-address':
      return `address delete ${operation.address} dev ${operation.device}`;
    case 'replace-route':
    case 'delete-route':
      return `route ${verb} ${describeRoute(operation)}`;
    case 'replace-neighbour': {
      const { address, device, hardware } = operation;
      return `neighbour replace ${address} dev ${device} lladdr ${hardware} nud permanent`;
    }
    case 'replace-tunnel-entry':
    case 'delete-tunnel-entry': {
      const entry = `${operation.hardware} dev ${operation.device} dst ${operation.address}`;
      return `fdb ${verb === 'delete' ? 'del' : verb} ${entry} self permanent`;
    }
    case 'add-rule':
    case 'delete-rule':
      return words(operation.family === 6 && '-6', `rule ${verb}`, describeRule(operation));
    case 'set-sysctls':
      return words('sysctl', ...Object.entries(operation.settings).map((each) => each.join('=')));
    case 'forward-ipv6':
      return 'forward IPv6';
    case 'write-tables':
      return operation.text.trimEnd();
    case 'change-tables':
      return operation.changes.map(describeTableChange).join('\n');
    case 'delete-flows':
      return `forget ${operation.addresses.join(' ')}`;
    case 'end-balanced':
      return `end balanced connections of ${operation.addresses.join(' ')}`;
    case 'end-connections':
    case 'check-connections':
    case 'check-relayed':
    case 'rebalance-flows':
      return `${verb} connections of ${operation.addresses.join(' ')}`;
    case 'delete-udp-flows':
      return `forget udp ports ${operation.ports.join(' ')}`;
    case 'check-flows':
      return 'count tracked connections';
  }
}

function words(...parts: readonly (string | false | undefined)[]): string {
  return parts.filter(Boolean).join(' ');
}

function option(name: string, value: string | number | undefined): string | undefined {
  return value === undefined ? undefined : `${name} ${value}`;
}

function describeNewLink({ name, mtu, hardware, namespace }: NewLink, type: LinkType): string {
  const place = option('netns', namespace);
  const [size, address] = [option('mtu', mtu), option('address', hardware)];
  switch (type.kind) {
    case 'bridge':
    case 'wireguard':
      return words('link add', name, place, size, address, 'type', type.kind);
    case 'veth': {
      const { peer } = type;
      const start = words('link add', name, place, size, address, 'type veth peer name', peer.name);
      const peerAddress = option('address', peer.hardware);
      return words(start, option('mtu', peer.mtu), peerAddress, option('netns', peer.namespace));
    }
    case 'macvlan': {
      const start = `link add link ${type.parent} name ${name}`;
      return words(start, place, size, address, 'type macvlan mode', type.mode);
    }
    case 'vxlan': {
      const tunnel = `id ${type.vni} dstport ${type.port} local ${type.local} nolearning`;
      return words('link add', name, place, address, size, 'type vxlan', tunnel);
    }
  }
}

function describeLinkChange(change: LinkChange): string {
  return words(
    `link set ${change.name}`,
    option('master', change.master),
    option('address', change.hardware),
    option('mtu', change.mtu),
    option('group', change.group),
    change.isUp && 'up',
    option('type macvlan mode', change.macvlanMode),
    change.isIsolated && 'type bridge_slave isolated on',
  );
}

export function describeRoute(route: Route): string {
  return words(
    route.type,
    route.destination,
    option('via', route.via),
    option('dev', route.device),
    route.isOnlink && 'onlink',
    option('src', route.source),
    option('table', route.table === localTable ? 'local' : route.table),
    option('metric', route.metric),
  );
}

export function describeRule({ source, mark, mask, table, priority }: Rule): string {
  const bits = [mark, mask].flatMap((each) => (each === undefined ? [] : `0x${each.toString(16)}`));
  const match = words(option('from', source), mark !== undefined && `fwmark ${bits.join('/')}`);
  return words(match, `lookup ${table}`, option('pref', priority));
}

function describeTableChange(change: TableChange): string {
  const table = `${change.table.family} ${change.table.name}`;
  switch (change.kind) {
    case 'delete-table':
      return `table ${table}\ndelete table ${table}`;
    case 'redirect-dns':
      return `redirect DNS from ${change.nameserver} to ${change.resolver}:${change.resolverPort}`;
    case 'redirect-refused':
      return `redirect refused connections from ${change.addresses.join(', ')} to ${change.target}`;
    case 'set-balancer': {
      const chain = `${table} ${change.chain}`;
      const rules = describeBalancer(change.balancer).map((rule) => `add rule ${chain} ${rule}`);
      return [`add chain ${chain}`, `flush chain ${chain}`, ...rules].join('\n');
    }
    case 'delete-chain':
      return `delete chain ${table} ${change.chain}`;
    case 'add-elements':
    case 'delete-elements': {
      const list = change.elements.map(describeElement).join(', ');
      const verb = change.kind === 'add-elements' ? 'add' : 'delete';
      return `${verb} element ${table} ${change.set} { ${list} }`;
    }
  }
}

/** The rules as `nft` prints them. */
export function describeBalancer({ backends, protocol, seed, canary }: Balancer): string[] {
  const family = backends[0]?.address.includes(':') ? 'ip6' : 'ip';
  const draw = (count: number, by: number | undefined): string =>
    by === undefined
      ? `numgen inc mod ${count}`
      : `jhash ${family} saddr mod ${count} seed 0x${by.toString(16)}`;
  const translation = (side: readonly Backend[]): string => {
    const list = side.map(({ address, port }, index) =>
      port === undefined ? `${index} : ${address}` : `${index} : ${address} . ${port}`,
    );
    return `dnat ${family} to ${draw(side.length, seed)} map { ${list.join(', ')} }`;
  };
  const start = option('meta l4proto', protocol);
  const last = words(start, translation(backends));
  if (canary === undefined) return [last];
  const share = `${draw(canary.lotCount, canary.seed)} { ${canary.lots.join(', ')} }`;
  return [words(start, share, translation(canary.backends)), last];
}

function describeElement({ key, value }: Element): string {
  if (value === undefined) return describeData(key);
  return `${describeData(key)} : ${describeData(value)}`;
}

/** A key or a value as `nft` prints it. */
export function describeData(data: NonNullable<Element['value']>): string {
  if ('goto' in data) return `goto ${data.goto}`;
  const texts = data.map(({ type, value }) =>
    type === 'mark' ? `0x${value.toString(16).padStart(8, '0')}` : value,
  );
  return texts.join(' . ');
}
