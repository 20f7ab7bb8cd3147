/** An HAProxy in front of all hosts. It checks `/.shoal/health`, passes TCP on, and repeats nothing. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ask } from '../../edge/client.ts';
import type { AppsLab } from '../lab.ts';

export interface Backend {
  readonly status: string;
  readonly openConnections: number;
  readonly connections: number;
}

export class Balancer {
  /** The unix socket that leads to port 443. */
  readonly gate: string;
  readonly #statistics: string;
  readonly #lab: AppsLab;

  constructor(lab: AppsLab) {
    this.gate = join(lab.directory, 'site.sock');
    this.#statistics = join(lab.directory, 'statistics.sock');
    this.#lab = lab;
  }

  /** `databaseSocket` leads to port 5432. */
  async start(databaseSocket: string): Promise<void> {
    const lab = this.#lab;
    const proxy = (name: string, socket: string, port: number, more = ''): string[] => [
      `listen ${name}\n bind unix@${socket}\n option httpchk GET /.shoal/health`,
      ...lab.hosts.map(
        (host) =>
          ` server ${host} ${lab.address(host)}:${port} check port 80 fall 2 rise 2 ${more}`,
      ),
    ];
    const timeouts = ['connect 10s', 'check 10s', 'client 5m', 'server 5m'];
    const lines = [
      'defaults\n mode tcp\n balance roundrobin\n retries 0\n default-server inter 1s',
      ...timeouts.map((timeout) => ` timeout ${timeout}`),
      ...proxy('site', this.gate, 443),
      ...proxy('db', databaseSocket, 5432, 'on-marked-down shutdown-sessions'),
      `listen statistics\n bind unix@${this.#statistics}\n mode http\n stats uri /`,
    ];
    const file = join(lab.directory, 'balancer.cfg');
    writeFileSync(file, `${lines.join('\n')}\n`);
    await lab.spawn('switch', 'balancer', 'haproxy', '-db', '-f', file);
  }

  /** What the balancer knows of port 443 of a host. */
  async backend(host: string): Promise<Backend> {
    const { body } = await ask({ gate: this.#statistics, host: 'balancer', path: '/;csv' });
    const [names = [], ...rows] = body.split('\n').map((line) => line.split(','));
    const row = rows.find(([proxy, server]) => proxy === 'site' && server === host);
    const field = (name: string): string => row?.[names.indexOf(name)] ?? assert.fail(body);
    return {
      status: field('status'),
      openConnections: Number(field('scur')),
      connections: Number(field('stot')),
    };
  }
}
