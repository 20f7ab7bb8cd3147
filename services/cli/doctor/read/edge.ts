/** Reads whether this machine has HAProxy, and what listens on the ports of routes. */

import { existsSync } from 'node:fs';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { unlessMissing } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import { Master, masterSocket } from '#machine/edge/master';
import { Program, programPaths } from '#machine/edge/program';
import { portOwner } from '#machine/edge/taken-ports';
import { peersIn } from '#machine/floating/config';
import { whileAlive } from '#machine/network/port-owners';
import { edgePorts } from '../ports.ts';
import type { Edge } from '../types.ts';

/** The values of an option among the running copies of a program, except those in containers. */
async function runningWith(name: string, option: string): Promise<string[]> {
  const network = await readlink('/proc/self/ns/net');
  const values: string[] = [];
  for (const pid of (await readdir('/proc')).filter((entry) => /^\d+$/.test(entry))) {
    const line = (await whileAlive(readFile(`/proc/${pid}/cmdline`, 'utf8'))) ?? '';
    const [program = '', ...args] = line.split('\0');
    const value = args.includes(option) ? args[args.indexOf(option) + 1] : undefined;
    if (!program.endsWith(name) || value === undefined) continue;
    if ((await whileAlive(readlink(`/proc/${pid}/ns/net`))) === network) values.push(value);
  }
  return values;
}

/** Tells the daemon's HAProxy from that of the distribution. */
async function runningProxyDirectory(): Promise<string | undefined> {
  const directories = await runningWith('haproxy', '-C');
  return directories.find((directory) => existsSync(join(directory, masterSocket)));
}

async function readVrrpPeers(): Promise<string[]> {
  const paths = await runningWith('keepalived', '--use-file');
  const own = paths.find((path) => path.endsWith('/floating/keepalived.conf'));
  return own === undefined ? [] : peersIn((await unlessMissing(readFile(own, 'utf8'))) ?? '');
}

/** A raw socket shows its protocol in the place of the port. */
async function readVrrpFamilies(): Promise<(4 | 6)[]> {
  const hasSocket = async (file: string): Promise<boolean> =>
    /^ *\d+: \w+:0070 /m.test((await unlessMissing(readFile(`/proc/net/${file}`, 'utf8'))) ?? '');
  const found = { 4: await hasSocket('raw'), 6: await hasSocket('raw6') };
  return ([4, 6] as const).filter((family) => found[family]);
}

export async function readEdge(run: RunCommand, clock: Clock): Promise<Edge> {
  const directory = await runningProxyDirectory();
  const isRunning = directory !== undefined;
  const silentPids = isRunning ? await new Master(directory, clock).silentProcesses() : [];
  const takenPorts: Edge['takenPorts'][number][] = [];
  for (const port of isRunning ? [] : edgePorts) {
    const owner = await portOwner(port);
    if (owner !== undefined) takenPorts.push({ port, owner });
  }
  const program = new Program(programPaths(), run);
  const hasHaproxy = (await program.version()) !== '';
  const lacksFilters = await program.lacksFilters();
  const vrrpFamilies = await readVrrpFamilies();
  const vrrpPeers = await readVrrpPeers();
  return { hasHaproxy, lacksFilters, vrrpFamilies, vrrpPeers, isRunning, silentPids, takenPorts };
}
