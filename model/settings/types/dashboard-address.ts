/** The syntax of the address at which the managers serve the dashboard with "Sign in". */

import type { ValueType } from '../values.ts';
import { asciiHost, hostProblem, isWildcard } from './route.ts';

export interface DashboardAddress {
  /** In lower case and ASCII. */
  readonly host: string;
  readonly port: number;
}

export const defaultDashboardPort = 2443;
/** Routes and ssh are below this range, and the ports that the swarm assigns are above it. */
const ports = { min: 1024, max: 29_999 };
/** Those of the API and the swarm. */
const daemonPorts = [2376, 2377];

export const dashboardAddress: ValueType<DashboardAddress> = {
  syntax: 'HOST[:PORT]',
  parse: (text) => {
    const [, name = '', digits = defaultDashboardPort] = /^([^:]*)(?::(\d+))?$/.exec(text) ?? [];
    const [host, port] = [asciiHost(name), Number(digits)];
    if (isWildcard(host) || hostProblem(host) !== undefined) {
      throw new Error('write one DNS name and optionally a port, such as shoal.example.com:8443');
    }
    if (port < ports.min || port > ports.max || daemonPorts.includes(port)) {
      const choice = `from ${ports.min} to ${ports.max}, except ${daemonPorts.join(' and ')}`;
      throw new Error(`the dashboard needs a port of its own: choose one ${choice}`);
    }
    return { host, port };
  },
};

export function originOf({ host, port }: DashboardAddress): string {
  return `https://${host}:${port}`;
}
