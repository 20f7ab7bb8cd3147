/** The faults of one machine or link that the example `postgres-ha` must survive. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import type { AppsLab } from '../lab.ts';

type Repair = () => Promise<unknown>;

export interface Fault {
  readonly name: string;
  /** Set if the fault is in the link between `host` and `peer`. Says which has the primary. */
  readonly link?: { readonly primary: 'host' | 'peer' };
  begin(lab: AppsLab, host: string, peer: string): Promise<Repair>;
}

/** A fault that one command of the lab begins, and others repair. */
function byCommand(name: string, begin: string, ...repairs: readonly string[]): Fault {
  return {
    name,
    async begin(lab, host) {
      await lab.lab(begin, host);
      return async () => {
        for (const repair of repairs) await lab.lab(repair, ...(repair === 'heal' ? [] : [host]));
      };
    },
  };
}

/** Drops the packets that meet one of the conditions, in the firewall of a host or in the switch. */
async function drop(lab: AppsLab, where: string, ...conditions: string[]): Promise<Repair> {
  const [family, hooks] =
    where === 'switch' ? ['bridge', ['input', 'forward', 'output']] : ['inet', ['input']];
  const rules = conditions.map((condition) => `${condition} drop;`).join(' ');
  const chains = hooks.map(
    (hook) => `chain ${hook} { type filter hook ${hook} priority 0; ${rules} };`,
  );
  await lab.mustExec(where, 'nft', `table ${family} trial { ${chains.join(' ')} }`);
  return () => lab.mustExec(where, 'nft', `delete table ${family} trial`);
}

const from = (host: string): string => `iifname "p-${host}"`;
const to = (host: string): string => `oifname "p-${host}"`;

function atSwitchPort(name: string, packets: string): Fault {
  return {
    name,
    begin: (lab, host) => drop(lab, 'switch', `${from(host)} ${packets}`, `${to(host)} ${packets}`),
  };
}

const cutLink: Fault['begin'] = (lab, host, peer) =>
  drop(lab, 'switch', `${from(host)} ${to(peer)}`, `${from(peer)} ${to(host)}`);

/** Keeps writing, so that it also takes the space that the daemon frees. */
async function fillDisk(lab: AppsLab, host: string): Promise<Repair> {
  const ballast = lab.path(host, 'data', 'ballast');
  const script = `mountpoint "\${0%/*}" || exit; fallocate --length 100G "$0"
    while sleep 1; do cat /dev/zero >>"$0"; done`;
  const pid = await lab.spawn(host, 'ballast', 'sh', '-c', script, ballast);
  return async () => {
    await lab.mustExec(host, 'sh', '-c', `kill -TERM -${pid}`);
    rmSync(ballast);
  };
}

async function hangContainerd(lab: AppsLab, host: string): Promise<Repair> {
  const web = (await lab.containers(host)).find(
    ({ Names, State }) => State === 'running' && Names[0]?.startsWith('/shop_web.'),
  );
  assert.ok(web, `${host} has a task of shop_web`);
  const { State } = await lab.get<{ State: { Pid: number } }>(host, `/containers/${web.Id}/json`);
  const { pid } = JSON.parse(
    await lab.mustExec(host, 'cat', '/run/shoal/containerd/containerd.pid'),
  );
  await lab.mustExec(host, 'kill', '-STOP', `${pid}`);
  await lab.mustExec(host, 'kill', '-KILL', `${State.Pid}`);
  // The daemon may have replaced the process.
  return () => lab.exec(host, 'kill', '-CONT', `${pid}`);
}

export const powerCut = byCommand('power cut', 'power-cut', 'power-on');
export const partition = byCommand('partition', 'partition', 'heal');
export const hungDisk = byCommand('hung disk', 'hang-disk', 'resume-disk');

export const faults: readonly Fault[] = [
  hungDisk,
  atSwitchPort('blocked tunnels', 'udp dport 4789'),
  powerCut,
  {
    name: 'closed ports 80 and 443',
    begin: (lab, host) => drop(lab, host, 'iifname "eth0" tcp dport { 80, 443 }'),
  },
  { name: 'cut link to the primary', link: { primary: 'peer' }, begin: cutLink },
  atSwitchPort('blocked VRRP', 'ip protocol 112'),
  byCommand('read-only disk', 'fail-disk', 'power-cut', 'power-on'),
  { name: 'hung containerd and a crashed task', begin: hangContainerd },
  partition,
  { name: 'cut link to a replica', link: { primary: 'host' }, begin: cutLink },
  { name: 'full disk', begin: fillDisk },
  byCommand('frozen machine', 'freeze', 'thaw'),
  atSwitchPort('20% packet loss', 'numgen random mod 5 0'),
  {
    name: 'one-way link to the primary',
    link: { primary: 'peer' },
    begin: (lab, host, peer) => drop(lab, 'switch', `${from(host)} ${to(peer)}`),
  },
];
