/**
 * Normalizes platform names: kernels, image registries and Docker use different names for the same
 * architecture, such as `x86_64` and `amd64`.
 */
import type { Platform } from '#proto/gen/swarm';

const architectures: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  'x86-64': 'amd64',
  x64: 'amd64',
  aarch64: 'arm64',
  armhf: 'arm',
  armv6l: 'arm',
  armv7l: 'arm',
  i386: '386',
  i686: '386',
  ia32: '386',
};

/** Returns the name that Go and image registries use, or an unknown one in lower case. */
export function normalizeArchitecture(name: string): string {
  const lower = name.toLowerCase();
  return Object.hasOwn(architectures, lower) ? (architectures[lower] ?? lower) : lower;
}

/** Whether a node of platform `actual` can run an image for `wanted`; empty parts always match. */
export function platformMatches(wanted: Platform, actual: Platform | undefined): boolean {
  if (wanted.os !== '' && wanted.os.toLowerCase() !== actual?.os.toLowerCase()) return false;
  if (wanted.architecture === '') return true;
  const architecture = normalizeArchitecture(actual?.architecture ?? '');
  return normalizeArchitecture(wanted.architecture) === architecture;
}

/** Whether it is WebAssembly with WASI preview 1, which builders name in several ways. */
export function isWasm({ os, architecture }: Platform): boolean {
  return /^wasi(p1)?\/wasm(32)?$/i.test(`${os}/${architecture}`);
}
