/**
 * Translates the frequent lines of `ip -batch` into the messages that `ip` would send. The numbers
 * are those of linux/rtnetlink.h, if_link.h, if_addr.h and neighbour.h. Pure.
 */
import { type Operation, operations } from './relay.ts';
import {
  addressOf,
  attribute,
  deviceIndex,
  flag,
  type Hex,
  ifSupported,
  inet,
  littleEndian,
  message,
  namespaceDescriptor,
  octets,
  prefixOf,
  terminated,
  unsupported,
} from './wire.ts';

const rtm = {
  newLink: 16,
  deleteLink: 17,
  newAddress: 20,
  newRoute: 24,
  deleteRoute: 25,
  newNeighbour: 28,
} as const;
const ifla = { address: 1, name: 3, mtu: 4, master: 10, info: 18, group: 27, netns: 28 } as const;
const linkInfo = { kind: 1, data: 2, vethPeer: 1 } as const;
const ifa = { address: 1, local: 2 } as const;
const rta = { destination: 1, device: 4, gateway: 5, source: 7 } as const;
const nda = { destination: 1, hardware: 2 } as const;
const scope = { universe: 0, link: 253, any: 255 } as const;
const routeType = { any: 0, unicast: 1, unreachable: 7 } as const;
const mainTable = 254;
const bootProtocol = 3;
const upFlag = 1;
const noDadFlag = 2;
const onlinkFlag = 4;
const permanentState = 0x80;
const upsert = flag.create | flag.replace;
/** Links join this group to be deleted together. It follows the groups in names.ts. */
const deletedGroup = 0x73_68_03;

const device = String.raw`([\w-]{1,15})`;
const namespace = String.raw`(\w[\w.-]*)`;
const hardware = '((?:[0-9a-f]{2}:){5}[0-9a-f]{2})';
const deletion = new RegExp(`^link delete ${device}$`);

type Words = readonly (string | undefined)[];
type Encoder = (words: Words, netnsDirectory: string) => Operation;

function form(pattern: string, encode: Encoder): readonly [RegExp, Encoder] {
  return [new RegExp(`^${pattern}$`), encode];
}

const forms = [
  form(
    `route (replace|delete) (unreachable )?(\\S+)(?: via (\\S+))?(?: dev ${device})?` +
      '( onlink)?(?: src (\\S+))?',
    changeRoute,
  ),
  form(`address replace (?!127\\.)(\\S+) dev ${device}( nodad)?`, replaceAddress),
  form(`neighbour replace (\\S+) dev ${device} lladdr ${hardware} nud permanent`, replaceNeighbour),
  form(`link set (?:dev )?${device} up`, ([name = '']) => operations.route(setLink(name, upFlag))),
  form(`link set ${device} address ${hardware}`, ([name = '', address = '']) =>
    operations.route(setLink(name, 0, attribute(ifla.address, address.replaceAll(':', '')))),
  ),
  form(`link set ${device} master ${device}`, ([name = '', master]) =>
    operations.route(setLink(name, 0, attribute(ifla.master, deviceIndex)), master),
  ),
  form(
    `link add ${device} mtu (\\d+) type veth peer name ${device} mtu \\2 ` +
      `address ${hardware} netns ${namespace}`,
    addVeth,
  ),
  form(`link delete ${device}`, ([name = '']) =>
    operations.route(message(rtm.deleteLink, 0, linkNamed(name))),
  ),
  form(`netns add ${namespace}`, ([name], path) => operations.createNamespace(`${path}/${name}`)),
  form(`netns delete ${namespace}`, ([name], path) =>
    operations.removeNamespace(`${path}/${name}`),
  ),
];

/** Lines that count as done when all their operations have succeeded. */
export interface Translation {
  readonly lineCount: number;
  readonly operations: readonly Operation[];
}

/** Translates the lines before the first one that has no translation. */
export function translateLines(lines: readonly string[], netnsDirectory: string): Translation[] {
  const translations: Translation[] = [];
  for (let at = 0; at < lines.length; ) {
    const next =
      deleteTogether(lines, at) ?? ifSupported(() => translate(lines[at] ?? '', netnsDirectory));
    if (next === undefined) break;
    translations.push(next);
    at += next.lineCount;
  }
  return translations;
}

function translate(line: string, netnsDirectory: string): Translation {
  for (const [pattern, encode] of forms) {
    const words = pattern.exec(line)?.slice(1);
    if (words !== undefined) return { lineCount: 1, operations: [encode(words, netnsDirectory)] };
  }
  return unsupported();
}

/** Each deletion waits for the kernel's readers (RCU), but that of a group waits only once. */
function deleteTogether(lines: readonly string[], start: number): Translation | undefined {
  const names: string[] = [];
  for (let at = start; at < lines.length; at++) {
    const name = deletion.exec(lines[at] ?? '')?.[1];
    if (name === undefined) break;
    names.push(name);
  }
  if (names.length < 2) return undefined;
  const group = attribute(ifla.group, littleEndian(deletedGroup));
  const messages = [
    ...names.map((name) => setLink(name, 0, group)),
    message(rtm.deleteLink, 0, linkHeader(0), group),
  ];
  return { lineCount: names.length, operations: messages.map((each) => operations.route(each)) };
}

/** struct ifinfomsg: family and type, index, flags, and the mask of flags to change. */
function linkHeader(flags: number): Hex {
  return [0, 0, flags, flags].map((value) => littleEndian(value)).join('');
}

function linkNamed(name: string, flags = 0): Hex {
  return linkHeader(flags) + attribute(ifla.name, terminated(name));
}

function setLink(name: string, flags: number, attributes: Hex = ''): Hex {
  return message(rtm.newLink, 0, linkNamed(name, flags), attributes);
}

function addVeth(words: Words, netnsDirectory: string): Operation {
  const [name = '', mtuBytes, peerName = '', address = '', peerNamespace] = words;
  const mtu = attribute(ifla.mtu, littleEndian(Number(mtuBytes)));
  const peer =
    linkNamed(peerName) +
    mtu +
    attribute(ifla.address, address.replaceAll(':', '')) +
    attribute(ifla.netns, namespaceDescriptor);
  const info =
    attribute(linkInfo.kind, terminated('veth')) +
    attribute(linkInfo.data, attribute(linkInfo.vethPeer, peer));
  const flags = flag.create | flag.exclusive;
  const request = message(rtm.newLink, flags, linkNamed(name), mtu, attribute(ifla.info, info));
  return operations.route(request, '', `${netnsDirectory}/${peerNamespace}`);
}

function replaceAddress([prefix = '', name, noDad]: Words): Operation {
  const { family, address, length } = prefixOf(prefix);
  const header = octets(family, length, noDad ? noDadFlag : 0, scope.universe) + deviceIndex;
  const attributes = attribute(ifa.local, address) + attribute(ifa.address, address);
  return operations.route(message(rtm.newAddress, upsert, header, attributes), name);
}

function replaceNeighbour([ip = '', name, mac = '']: Words): Operation {
  const header = littleEndian(prefixOf(ip).family) + deviceIndex + littleEndian(permanentState);
  const attributes =
    attribute(nda.destination, addressOf(ip)) + attribute(nda.hardware, mac.replaceAll(':', ''));
  return operations.route(message(rtm.newNeighbour, upsert, header, attributes), name);
}

function changeRoute([verb, unreachable, to = '', via, name, onlink, source]: Words): Operation {
  const { family, address, length } = prefixOf(to === 'default' ? '0.0.0.0/0' : to);
  const body = [
    littleEndian(onlink ? onlinkFlag : 0),
    attribute(rta.destination, address),
    via === undefined ? '' : attribute(rta.gateway, addressOf(via, family)),
    name === undefined ? '' : attribute(rta.device, deviceIndex),
    source === undefined ? '' : attribute(rta.source, addressOf(source, family)),
  ].join('');
  const start = octets(family, length, 0, 0, mainTable);
  if (verb === 'delete') {
    const kind = octets(0, scope.any, unreachable ? routeType.unreachable : routeType.any);
    return operations.route(message(rtm.deleteRoute, 0, start, kind, body), name);
  }
  const isDirect = family === inet && via === undefined && !unreachable;
  const type = unreachable ? routeType.unreachable : routeType.unicast;
  const kind = octets(bootProtocol, isDirect ? scope.link : scope.universe, type);
  return operations.route(message(rtm.newRoute, upsert, start, kind, body), name);
}
