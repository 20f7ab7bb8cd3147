/** A stack in which a request passes three services, each of which logs its id. */
import { writeFileSync } from 'node:fs';
import type { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;

function service(name: string, role: string, release: number): string {
  return `
  ${name}:
    image: busybox
    command: [sh, -c, 'echo ${name} ${release} is up; exec sleep 1d']
    stop_grace_period: 0s
    deploy:
      update_config: { monitor: 0s }
      placement: { constraints: [node.role == ${role}] }`;
}

export class LogStack {
  readonly #lab: Lab;
  readonly name: string;

  constructor(lab: Lab, name: string) {
    this.#lab = lab;
    this.name = name;
  }

  /** The proxy keeps its first task. */
  async deploy(release: number): Promise<void> {
    const file = this.#lab.path(`${this.name}.yml`);
    const services = [
      service('proxy', 'manager', 0),
      service('web', 'worker', release),
      service('worker', 'manager', release),
    ];
    writeFileSync(file, `services:${services.join('')}\n`);
    await this.#lab.mustShoal('m1', `stack deploy --resolve-image never -c ${file} ${this.name}`);
  }

  /** Writes to the output of the service's task, and waits until its node has the line. */
  async write(name: string, line: string, descriptor: 1 | 2): Promise<void> {
    const service = `${this.name}_${name}`;
    const script = `echo '${line}' >/proc/1/fd/${descriptor}`;
    await this.#lab.mustShoal('m1', `service exec ${service} sh -c`, script);
    await waitFor(`the line in the log of ${service}`, deadlineMs, async () => {
      const { stdout, stderr } = await this.#lab.shoal('m1', 'service', 'logs', '-n', '1', service);
      return (stdout + stderr).includes(line);
    });
  }

  /** Returns the lines that a search for the id has to find, with their services. */
  async request(id: string): Promise<readonly string[]> {
    const lines = [
      ['web', `Traceback in ${id}`, 2],
      ['proxy', `GET /orders 500 ${id}`, 1],
      ['worker', `retry of ${id}`, 2],
    ] as const;
    for (const [name, line, descriptor] of lines) await this.write(name, line, descriptor);
    return lines.map(([name, line]) => `${this.name}_${name} ${line}`);
  }

  /** Runs `stack logs`, which has to succeed. */
  async logs(...flags: readonly string[]): Promise<{ lines: string[]; notes: string }> {
    const { code, stdout, stderr } = await this.#lab.shoal(
      'm1',
      'stack',
      'logs',
      ...flags,
      this.name,
    );
    if (code !== 0) throw new Error(`stack logs exited with ${code}: ${stderr}`);
    const lines = stdout.split('\n').slice(0, -1);
    return { lines: lines.map((line) => line.replace(/\.[^|]*\|/, '')), notes: stderr };
  }
}
