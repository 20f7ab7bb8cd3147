/** Plugin configs for tests. */
import { type PluginConfig, parseConfig } from '../config.ts';

/** As authors write it: names in lower case, and only what differs from the defaults. */
export const sampleJson = {
  description: 'A driver',
  entrypoint: ['driver', 'serve'],
  args: { name: 'args', settable: ['value'], value: ['--quiet'] },
  env: [
    { name: 'TOKEN', settable: ['value'] },
    { name: 'LEVEL', settable: ['value'], value: 'info' },
    { name: 'HOME', value: '/state' },
  ],
  interface: { socket: 'driver.sock', types: ['docker.volumedriver/1.0'] },
  network: { type: 'host' },
  linux: { capabilities: ['CAP_SYS_ADMIN'], devices: [{ path: '/dev/fuse' }] },
  mounts: [
    { name: 'state', source: '/srv', destination: '/state', type: 'bind', settable: ['source'] },
  ],
  propagatedMount: '/mnt',
};

export function configOf(changes: object = {}): PluginConfig {
  return parseConfig(Buffer.from(JSON.stringify({ ...sampleJson, ...changes })), 'plugin p');
}
