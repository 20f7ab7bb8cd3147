/**
 * An empty repository whose keys cost nothing to derive. With a key from `restic init`, each run of
 * restic takes half a second of processor time.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Hex } from '../../sha256.ts';

export const quickPassword = 'test-password';
export const quickRepositoryId = '5a'.repeat(32);

const salt =
  'PpgQexChNBNuWcZqS5aBj3EprhMUapDxFkc1sJKQtuz7bHpx4CYSyEu1KnFbrtYO3TFbd84b0mo/75Qfa3+gag==';
/** For the password above, and for the nodes' password that is derived from it. */
const sealedKeys = [
  'ThghT3iZQVl/CYD9X86u+2+WStIys0c1SH+6JT20MDg7NLdAo/C1hgPI1vlvay4w5oAWr9FWJl/EfYjCwpXgawta' +
    'NJpAiGkwPicDo2V+SLoWa+KOEbmcWS5XoiprPrBSRUJY+BUB347T843O1C9tiryuSR42G854n0OcTnrZ4JYRQhMY' +
    '2ubXkkJ0eNbvY3mpTYbyFixVO7zYIBkpiMkT/w==',
  'dHl+JP5w/oaB2EE73TIc+IZ8J9dHRGhkVHimCZmBlZeMAOpIxZ0SKom5UDvDHvn3EI391iyVdH+/SUkjFeEaZLDm' +
    'k8JIcFwqckHFfa1xOG/P4Pj/YSnpj1Be+2+obeYw5jkwg+UCABHetbzMfl9Rg88jV8caAcwTQBRmuOqWJuu3MhWT' +
    '7QrvRfAok0DNg3yzXNX8nCVeK/ENGAA0Fim79w==',
];

const config =
  'wHvXsTbwo43/E8jWfkQQkn4prrcGZIR7kv8JqgTZfV0j5+kf54BqQ167dFd98GxY2fobjT+KxJ5JuM16zldowXpj' +
  '+wKxXZUuabSxZVK3CCBTM4Azx0xgMJ8BmEAdEg9QLkBX1UDiwOVD5Nz0PFO5uZoNiVjO9tE3bfWFbdnSeYnr9Bt3' +
  'eGz4R8a/a31cqgYl34cT6e/oIMK2Pv4=';

export function createQuickRepository(directory: string): void {
  for (const name of ['data', 'index', 'keys', 'locks', 'snapshots']) {
    mkdirSync(join(directory, name), { recursive: true });
  }
  for (const data of sealedKeys) {
    const key = JSON.stringify({ kdf: 'scrypt', N: 2, r: 1, p: 1, salt, data });
    writeFileSync(join(directory, 'keys', sha256Hex(key)), key);
  }
  writeFileSync(join(directory, 'config'), Buffer.from(config, 'base64'));
}
