/** Compares what a process sees in a container of Shoal and in one of a Docker Engine. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { DockerLab } from '../support/docker-lab.ts';
import { waitFor } from '../support/wait.ts';
import { knownDifferences } from './inside-differences.ts';

type Client = (...args: readonly string[]) => Promise<string>;

const deadlineMs = 120_000;
const script = readFileSync(join(import.meta.dirname, 'testdata', 'describe.sh'), 'utf8');
const page = join(import.meta.dirname, '../../../docs/reference/compatibility.md');
/** Counters, secrets, and sysctls that appear when some process makes the kernel load a module. */
const volatile = /^sysctl net\/(?!core|ipv[46]|unix)|^sysctl \S+(\/vs\/|_key:)/;

/** The network of an IPv4 address. `gateway` is the one that the daemon adds by itself. */
function networkOf(address: string): string {
  if (address.startsWith('192.168.')) return 'bridge';
  return /^10\.9[01]\./.test(address) ? 'overlay' : 'gateway';
}

/** Puts the network in the place of its addresses and its interface, which each daemon chooses. */
function normalize(output: string): string[] {
  const found = output.matchAll(/^address (eth\d) inet: (\S+)/gm);
  const links = new Map([...found].map(([, name, address = '']) => [name, networkOf(address)]));
  const lines = output
    .replaceAll(/\beth\d\b/g, (name) => links.get(name) ?? name)
    .replaceAll(/\b(10|172|192)(\.\d+){3}/g, (address) => networkOf(address).toUpperCase())
    .split('\n')
    .map((line) => line.replaceAll(/\s+/g, ' ').trim())
    .filter((line) => !volatile.test(line));
  return [...lines, ...[...links].map(([name, network]) => `name ${name}: ${network}`)];
}

/** Describes three containers, and removes them. `octet` keeps the subnets of two daemons apart. */
async function describeContainers(client: Client, octet: 90 | 91): Promise<string[]> {
  const call = (line: string): Promise<string> => client(...line.split(' '));
  const [bridge, first, second] = ['bridge', 'a', 'b'].map((name) => `inside${octet}-${name}`);
  await call(`network create --subnet 192.168.${octet}.0/24 ${bridge}`);
  await call(`network create -d overlay --subnet 10.${octet}.1.0/24 ${first}`);
  await call(`network create -d overlay --subnet 10.${octet}.2.0/24 ${second}`);
  const program = '--hostname inside --stop-signal KILL busybox sleep 1000';
  // Docker needs IPVS for a virtual address.
  const service = '--no-resolve-image --endpoint-mode dnsrr --constraint node.hostname==m1';
  const overlays = `--network ${first} --network ${second}`;
  await call(`service create -d --name inside-task ${service} ${overlays} ${program}`);
  await call(`run -d --name inside-plain ${program}`);
  await call(`run -d --name inside-bridge --network ${bridge} --read-only ${program}`);
  const list = async (kind: string): Promise<string> =>
    (await call(`ps -q --filter name=inside-${kind}`)).trim();
  const facts: string[] = [];
  for (const kind of ['plain', 'bridge', 'task']) {
    const id = await waitFor(`inside-${kind}`, deadlineMs, async () => (await list(kind)) || false);
    const output = await client('exec', id, 'sh', '-c', script);
    facts.push(...normalize(output).map((line) => `${kind} ${line}`));
  }
  await call('service rm inside-task');
  await call('rm -f inside-plain inside-bridge');
  await waitFor('the end of the task', deadlineMs, async () => (await list('task')) === '');
  for (const name of [bridge, first, second]) {
    await waitFor(`the removal of ${name}`, deadlineMs, () => call(`network rm ${name}`));
  }
  return facts;
}

/** The lines that `own` has more often than `others`. */
function surplus(own: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const line of others) counts.set(line, (counts.get(line) ?? 0) + 1);
  return own.filter((line) => {
    const count = counts.get(line) ?? 0;
    counts.set(line, count - 1);
    return count <= 0;
  });
}

function documentedSubjects(): string[] {
  const sections = readFileSync(page, 'utf8').split('\n## ');
  const section = sections.find((each) => each.startsWith('Inside a container')) ?? '';
  return [...section.matchAll(/^\| (.+?) \|/gm)].slice(1).map(([, subject = '']) => subject);
}

/** Both daemons of m1 must be managers and have the image `busybox`. */
export async function compareInside(lab: DockerLab, context: TestContext): Promise<void> {
  assert.deepEqual(Object.keys(knownDifferences), documentedSubjects());
  const version = (await lab.engine('m1', 'info', '-f', '{{.ServerVersion}}')).trim();
  if (!version.startsWith('20.10.')) return context.skip(`needs Docker 20.10, not ${version}`);
  const [docker, shoal] = await Promise.all([
    describeContainers((...args) => lab.engine('m1', ...args), 90),
    describeContainers((...args) => lab.mustDocker('m1', ...args), 91),
  ]);
  const found = [
    ...surplus(docker, shoal).map((line) => `- ${line}`),
    ...surplus(shoal, docker).map((line) => `+ ${line}`),
  ];
  const expected = Object.values(knownDifferences)
    .filter(({ needs }) => needs === undefined || docker.some((line) => needs.test(line)))
    .flatMap(({ lines }) => lines);
  const unlisted = found.filter((line) => !expected.some((pattern) => pattern.test(line)));
  const vanished = expected.filter((pattern) => !found.some((line) => pattern.test(line)));
  assert.deepEqual({ unlisted, vanished }, { unlisted: [], vanished: [] });
}
