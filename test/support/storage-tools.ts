/** Finds rclone and SeaweedFS, which `infra/tools.sh storage` installs, and configures them. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');
const directory = join(cache, 'shoal/storage');

/** The `skip` option of a test that needs the tools. */
export const skipWithoutStorageTools: string | false =
  !existsSync(join(directory, 'complete')) &&
  'rclone and SeaweedFS are missing: run "infra/tools.sh storage true", which needs micromamba';

export function storageToolPath(name: 'rclone' | 'weed'): string {
  return join(directory, 'bin', name);
}

const [accessKey, secretKey] = ['test-access-key', 'test-secret-key'];

/** The secret of a backup target on the server of `s3Command`. */
export const s3Credentials = `AWS_ACCESS_KEY_ID=${accessKey}\nAWS_SECRET_ACCESS_KEY=${secretKey}\n`;

const s3PortFlags = [
  ...['s3.port', 's3.port.grpc', 'master.port', 'master.port.grpc'],
  ...['volume.port', 'volume.port.grpc', 'filer.port', 'filer.port.grpc'],
];

export const s3PortCount = s3PortFlags.length;

/**
 * Writes the configuration of an S3 server, and returns its command. It answers on the first of
 * `s3PortCount` ports after some seconds. restic creates the bucket.
 */
export function s3Command(dataDirectory: string, host: string, ports: readonly number[]): string[] {
  const config = join(dataDirectory, 's3.json');
  const identity = { name: 'test', credentials: [{ accessKey, secretKey }], actions: ['Admin'] };
  mkdirSync(dataDirectory, { recursive: true });
  writeFileSync(config, JSON.stringify({ identities: [identity] }));
  return [
    ...[storageToolPath('weed'), 'server', `-dir=${dataDirectory}`, '-master.telemetry=false'],
    ...[`-ip=${host}`, `-ip.bind=${host}`, '-master.volumeSizeLimitMB=256', '-volume.max=64'],
    ...['-s3', `-s3.config=${config}`, '-s3.port.iceberg=0'],
    ...s3PortFlags.map((flag, index) => `-${flag}=${ports[index]}`),
  ];
}

/** The command of a REST server for restic at `HOST:PORT`. It starts much faster than SeaweedFS. */
export function restCommand(dataDirectory: string, address: string): string[] {
  const options = ['--config', '/dev/null', '--addr', address];
  return [storageToolPath('rclone'), 'serve', 'restic', ...options, dataDirectory];
}
