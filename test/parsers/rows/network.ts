/** DNS queries of containers, network tables from managers, firewall rules and WireGuard peers. */
import { encode } from 'dns-packet';
import { applyMessage, type Tables } from '#agent/tables/apply';
import { parseTables, renderTables } from '#agent/tables/table-file';
import { parseIptables } from '#machine/network/firewall/parse-iptables';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import { readQuery } from '#machine/network/resolver/packet';
import { describePart } from '#machine/network/sandbox/plan';
import { emptyState, indexRoutes } from '#machine/network/sandbox/state';
import { wireguardPart } from '#machine/network/wireguard/desired';
import { describeDevice } from '#machine/network/wireguard/state';
import {
  createNetworkTable,
  createTableChange,
  createTableEndpoint,
  createTablesMessage,
} from '#proto/gen/shoal';
import type { Parse, ParserRow } from '../row.ts';

const networkId = 'net1';
const endpoint = (index: number) =>
  createTableEndpoint({ taskId: `t${index}`, addresses: [`10.0.${index >> 8}.${index & 255}`] });

function tablesOf(size: number): Tables {
  const endpoints = Array.from({ length: size }, (_, index) => endpoint(index));
  return new Map([[networkId, createNetworkTable({ networkId, version: 1, endpoints })]]);
}

const changeFrom = (fromVersion: number) =>
  createTablesMessage({
    changes: [
      createTableChange({
        networkId,
        fromVersion,
        toVersion: fromVersion + 1,
        setEndpoints: [endpoint(fromVersion)],
      }),
    ],
  });

function changeOne(size: number): Parse {
  const first = applyMessage(tablesOf(size), changeFrom(1));
  return () => applyMessage(first.kind === 'applied' ? first.tables : new Map(), changeFrom(2));
}

function question(records: number): Parse {
  const additionals = Array.from({ length: records }, () => ({
    type: 'A' as const,
    name: 'a',
    ttl: 1,
    data: '10.0.0.1',
  }));
  const bytes = encode({ type: 'query', questions: [{ name: 'web', type: 'A' }], additionals });
  // Set all counts in the header to the maximum: they must not cause any work.
  bytes.fill(0xff, 6, 12);
  return () => readQuery(bytes, 'udp');
}

function savedTables(size: number): Parse {
  const text = renderTables(tablesOf(size));
  return () => parseTables(text);
}

const lines = (size: number, line: string): string => `${line}\n`.repeat(size);

function nftRules(size: number): Parse {
  const rules = lines(size, '\t\tiifname "eth0" tcp dport 80 accept');
  const text = `table inet filter {\n\tchain forward {\n${rules}\t}\n}\n`;
  return () => parseNftRuleset(text, 'shoal0');
}

function wireguardPeers(size: number): Parse {
  const numbers = Array.from({ length: size }, (_, index) => `${index >> 8}.${index & 255}`);
  const peers = numbers.map((number) => ({
    hostname: number,
    publicKey: number,
    endpoint: '192.0.2.1',
    address: `10.1.${number}`,
  }));
  const desired = { address: '10.0.0.1', mtu: 1_400, peers };
  const state = {
    ...emptyState,
    links: new Map([['wg0', { isUp: true }]]),
    routes: indexRoutes(
      numbers.map((number) => ({ destination: `10.2.${number}`, device: 'wg0' })),
    ),
  };
  const device = { publicKey: 'own', port: 0, peers: new Map() };
  return () => [
    describeDevice(device, desired, 'own', 'wg0'),
    describePart(wireguardPart(desired, 'wg0'), state),
  ];
}

export const networkRows: readonly ParserRow[] = [
  { name: 'DNS question: records behind it', usual: 10, prepare: question },
  {
    name: 'network tables: one change, by the size of the table',
    usual: 1_000,
    prepare: changeOne,
  },
  { name: 'firewall: rules of a chain in nft', usual: 1_000, prepare: nftRules },
  {
    name: 'firewall: rules of a chain in iptables',
    usual: 1_000,
    prepare: (size) => {
      const text = lines(size, '-A FORWARD -i eth0 -p tcp --dport 80 -j ACCEPT');
      return () => parseIptables(text, 'iptables');
    },
  },
  { name: 'WireGuard: peers whose routes differ', usual: 100, prepare: wireguardPeers },
  { name: 'network tables: the saved file', usual: 100, prepare: savedTables },
];
