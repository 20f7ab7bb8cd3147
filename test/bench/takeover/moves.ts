/** Moves a stack of three services from Docker to Shoal and back, while a client uses it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun } from '../../e2e/support/command.ts';
import type { DockerLab } from '../../e2e/support/docker-lab.ts';
import { labScript } from '../../e2e/support/lab-folder.ts';
import { secondsSince, stepMs } from '../skeleton/measurement.ts';
import { until } from '../until.ts';
import type { Probed } from './probe.ts';

export interface Stack {
  readonly name: string;
  readonly image: string;
  readonly port: number;
}

export const small: Stack = { name: 'small', image: 'busybox', port: 8001 };
export const large: Stack = { name: 'large', image: 'large:1', port: 8002 };
const bystander: Stack = { name: 'bystander', image: 'busybox', port: 8003 };

const infra = join(import.meta.dirname, '..', '..', '..', 'infra');
const fillMs = 600_000;
const serve = `trap 'exit 0' TERM; httpd -p 80 -h /www; sleep 1000000 & wait`;

/** Answers with what the next tier answers. Busybox's static wget cannot resolve names. */
function forwardTo(name: string): string {
  return `mkdir -p /www/cgi-bin; cat >/www/cgi-bin/index.cgi <<'END'
#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
wget -qO- "http://$(nslookup -type=a ${name} 127.0.0.11 | sed -n 's/^Address: \\(10\\..*\\)/\\1/p')"
END
chmod +x /www/cgi-bin/index.cgi; ${serve}`;
}

/** Uses DNS and a host port, because Docker's virtual addresses and mesh need IPVS. */
async function deploy(lab: DockerLab, { name, image, port }: Stack): Promise<void> {
  const tier = (host: string, script: string) => ({
    image,
    command: ['sh', '-c', script.replaceAll('$', '$$$$')],
    deploy: { endpoint_mode: 'dnsrr', placement: { constraints: [`node.hostname==${host}`] } },
  });
  const ports = [{ target: 80, published: port, mode: 'host' }];
  const services = {
    web: { ...tier('m1', forwardTo('api')), ports },
    api: { ...tier('w1', forwardTo('db')) },
    db: { ...tier('w2', `echo ok >/www/index.html; ${serve}`), volumes: ['data:/www'] },
  };
  const file = JSON.stringify({ version: '3.9', services, volumes: { data: {} } });
  await lab.engineWith(file, 'm1', 'stack', 'deploy', '-d', '--resolve-image=never', '-c-', name);
  await until({ what: `${name} answers`, deadlineMs: stepMs, periodMs: 200 }, async () => {
    const { stdout } = await lab.exec('switch', 'curl', '-sm', '2', urlOf(lab, port));
    return stdout === 'ok\n' ? true : undefined;
  });
}

const urlOf = (lab: DockerLab, port: number): string => `http://${lab.address('m1')}:${port}/`;

/** Deploys the three stacks in Docker. The large one has 300 MB of image and 1 GB of volume. */
export async function deployStacks(lab: DockerLab): Promise<void> {
  const folder = join(lab.directory, 'image');
  const pack = `source "$1/images/archive.sh"; busybox_rootfs "$2"
    head -c 300MB /dev/urandom >"$2/data"; image_pack "$2" '{"Env":["PATH=/bin"]}' "$3" "$2.tar"`;
  await mustRun('bash', ['-ec', pack, 'pack', infra, folder, large.image], { timeoutMs: fillMs });
  for (const host of lab.hosts) await lab.engine(host, 'load', '-q', '-i', `${folder}.tar`);
  for (const stack of [small, large, bystander]) await deploy(lab, stack);
  const volume = lab.path('w2', 'docker', 'volumes', `${large.name}_data`, '_data');
  const fill = 'head -c 1GB /dev/urandom | split -a 5 -b 20kB - "$1/"; sync -f "$1"';
  await mustRun('bash', ['-ec', fill, 'fill', volume], { timeoutMs: fillMs });
}

export interface Timed {
  readonly commandSeconds: number;
  readonly group: Probed;
  readonly bystander: Probed;
}

/** Runs `shoal takeover VERB STACK` while the stack and a bystander get requests. */
export async function timeCommand(lab: DockerLab, verb: string, stack: Stack): Promise<Timed> {
  const stopFile = join(lab.directory, 'stop');
  rmSync(stopFile, { force: true });
  const program = ['node', join(import.meta.dirname, 'probe.ts'), stopFile];
  const urls = [stack, bystander].map(({ port }) => urlOf(lab, port));
  const probe = spawn(labScript, ['exec', 'switch', '--', ...program, ...urls], {
    env: { ...process.env, ...lab.environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const signal = AbortSignal.timeout(2 * stepMs);
  await once(probe.stdout, 'data', { signal });
  const began = performance.now();
  const result = once(probe.stdout, 'data', { signal });
  await lab.mustTakeover(verb, stack.name);
  const commandSeconds = secondsSince(began);
  writeFileSync(stopFile, '');
  const [group, other]: [Probed, Probed] = JSON.parse(String(await result));
  return { commandSeconds, group, bystander: other };
}
