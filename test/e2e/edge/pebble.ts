/** An ACME authority on the lab's switch, with a DNS server that knows every name. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '../support/command.ts';
import { waitFor } from '../support/wait.ts';
import { type EdgeLab, switchAddress } from './edge-lab.ts';

export interface Pebble {
  /** For `swarm update`. */
  readonly flags: string;
  readonly directory: string;
  /** The file with the certificate of its own address. */
  readonly caFile: string;
  /** The root of the certificates that it issues. */
  readonly root: string;
  /** How often its log has the text. */
  count(text: string): number;
  /** Makes a name point to another address. */
  point(host: string, address: string): Promise<void>;
  /** Delays its validations by dropping their connections. Returns a function that ends this. */
  holdValidations(): Promise<() => Promise<unknown>>;
}

function startDns(lab: EdgeLab, target: string): Promise<string> {
  const flags = `-dns01 ${switchAddress}:53 -management 127.0.0.1:8053 -defaultIPv4 ${target}`;
  const unused = ['-http01=', '-https01=', '-tlsalpn01=', '-defaultIPv6='];
  return lab.spawn('switch', 'dns', 'pebble-challtestsrv', ...flags.split(' '), ...unused);
}

const holdRules =
  'table ip held { chain out { type filter hook output priority 0; tcp dport 80 drop; }; }';

const running = new WeakMap<EdgeLab, Omit<Pebble, 'count'>>();

/** All names point to `host`. A lab has one authority: a further call only restarts `count`. */
export async function startPebble(lab: EdgeLab, host: string): Promise<Pebble> {
  const pebble = running.get(lab) ?? (await start(lab, host));
  running.set(lab, pebble);
  const log = (): string => readFileSync(lab.logOf('pebble'), 'utf8');
  const { length } = log();
  return { ...pebble, count: (text) => log().slice(length).split(text).length - 1 };
}

async function start(lab: EdgeLab, host: string): Promise<Omit<Pebble, 'count'>> {
  const [certificate, privateKey, file] = ['pebble.crt', 'pebble.key', 'pebble.json'].map((name) =>
    join(lab.directory, name),
  ) as [string, string, string];
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble';
  const output = ['-out', certificate, '-keyout', privateKey];
  const name = ['-addext', `subjectAltName=IP:${switchAddress}`];
  await mustRun('openssl', [...request.split(' '), ...name, ...output]);
  const listen = {
    listenAddress: `${switchAddress}:14000`,
    managementListenAddress: `${switchAddress}:15000`,
  };
  const pebble = { ...listen, certificate, privateKey, httpPort: 80, tlsPort: 443 };
  writeFileSync(file, JSON.stringify({ pebble }));

  await startDns(lab, lab.address(host));
  for (const node of lab.hosts) {
    writeFileSync(lab.path(node, 'etc', 'resolv.conf'), `nameserver ${switchAddress}\n`);
  }
  const settings = ['PEBBLE_VA_NOSLEEP=1', 'PEBBLE_WFE_NONCEREJECT=20'];
  const command = ['pebble', '-config', file, '-dnsserver', `${switchAddress}:53`];
  await lab.spawn('switch', 'pebble', 'env', ...settings, ...command);
  const curl = (...args: string[]): Promise<string> =>
    lab.mustExec('switch', 'curl', '-fsS', '--noproxy', '*', '--cacert', certificate, ...args);
  const directory = `https://${listen.listenAddress}/dir`;
  return {
    flags: `--acme-email ops@example.com --acme-directory ${directory} --acme-ca ${certificate}`,
    directory,
    caFile: certificate,
    root: await waitFor('pebble', 60_000, () => curl(`https://${switchAddress}:15000/roots/0`)),
    point: async (name, address) => {
      await curl('-d', JSON.stringify({ host: name }), 'http://127.0.0.1:8053/clear-a');
      const record = JSON.stringify({ host: name, addresses: [address] });
      await curl('-d', record, 'http://127.0.0.1:8053/add-a');
    },
    holdValidations: async () => {
      await lab.mustExec('switch', 'nft', holdRules);
      return () => lab.mustExec('switch', 'nft', 'delete table ip held');
    },
  };
}
