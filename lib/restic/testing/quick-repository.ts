/**
 * An empty repository whose key costs nothing to derive. With a key from `restic init`, each run of
 * restic takes half a second of processor time.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Hex } from '../../sha256.ts';

export const quickPassword = 'test-password';
export const quickRepositoryId = '5a'.repeat(32);

const key = JSON.stringify({
  kdf: 'scrypt',
  N: 2,
  r: 1,
  p: 1,
  salt: 'Y35YSdoUWvqW3xMduqOiiBMuj6g7zAs1ARZNKlClUUioJ4ArJc8znA6m0T+VqJ3FVdCI6Qt7xjUS/xtY5+AIyg==',
  data:
    'ita2W6i5AiAeK126hyex5uWoEHl9qq89ZBy2xSzSPMuk951sXY/SQA7cpK7pUOC45E5aZ80dNpHNE+iDR319AzuU' +
    'nHtmAJnm4gnRaVGBi1k84yQQr9vI1NRqGk8Tvo1K2cQl79QWdN8AXUPtWIfffFnMKa3LbaGPqY0uivOdOfXUdJP+' +
    'HmwQ3i9RHdXfacSZg8r+SWKMR9rUqXPUWwihug==',
});

const config =
  'QJrMKRdnKhXIdCD+IFdv7Ax61V8tRuzNEigVpM2rVO1SwpHs7PWPx6i4ZFJtK1GoFE4sYVBCRnlQEyajdEeopXc+' +
  'S0xP5CwdcAmcSzcdHdJ+blpppysD8T/ZwFu2TrJwEJz3hcNIelxzCUJfCND1EOzVrHWOWDPMTX4Q/dB7fH8nJcAP' +
  'xQG4o0vHztQQHhfdR/mTxbFqlcmuUCE=';

export function createQuickRepository(directory: string): void {
  for (const name of ['data', 'index', 'keys', 'locks', 'snapshots']) {
    mkdirSync(join(directory, name), { recursive: true });
  }
  writeFileSync(join(directory, 'keys', sha256Hex(key)), key);
  writeFileSync(join(directory, 'config'), Buffer.from(config, 'base64'));
}
