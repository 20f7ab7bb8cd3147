/**
 * Platforms of images and nodes: parses and normalizes their names and chooses the image for a
 * node. The order of preference is containerd's, so that a node gets the same image as with Docker.
 */

import { ShoalError } from '#lib/errors';
import { isWasm } from '#model/base/platform';

export interface Platform {
  readonly os: string;
  /** Go's name: `amd64`, `arm64`, `386`. */
  readonly architecture: string;
  /** For example `v7`; empty for the default variant of the architecture. */
  readonly variant: string;
}

/** Alternative names of architectures, with the variant that they imply. */
const aliases: Readonly<Record<string, readonly [architecture: string, variant?: string]>> = {
  i386: ['386', ''],
  ia32: ['386', ''],
  x64: ['amd64'],
  x86_64: ['amd64'],
  'x86-64': ['amd64'],
  aarch64: ['arm64'],
  armhf: ['arm', 'v7'],
  armel: ['arm', 'v6'],
  ppc64: ['ppc64le'],
};

/**
 * Returns the canonical form: `amd64` for `amd64/v1`, `arm/v7` for `arm`, `arm64` for `arm64/v8`.
 */
export function normalizePlatform(platform: Platform): Platform {
  const name = platform.architecture.toLowerCase();
  const [architecture, fixed] = aliases[name] ?? [name];
  const given = (fixed ?? platform.variant).toLowerCase().replace(/^(?=\d)/, 'v');
  const variant =
    (architecture === 'amd64' && given === 'v1') ||
    (architecture === 'arm64' && /^v8(\.\d)?$/.test(given))
      ? ''
      : given;
  const usual = architecture === 'arm' && variant === '' ? 'v7' : variant;
  return { os: platform.os.toLowerCase(), architecture, variant: usual };
}

/** Returns the variants from this one down to `lowest`, newest first. */
function variantsDownTo(lowest: number, variant: string): readonly string[] {
  const version = Number(variant.slice(1));
  if (!Number.isInteger(version) || version > 99) return [variant];
  return Array.from(
    { length: Math.max(1, version - lowest + 1) },
    (_, step) => `v${version - step}`,
  );
}

/** Returns the platforms whose images run on this one, best first. */
function runnable({ os, architecture, variant }: Platform): readonly Platform[] {
  const named = (name: string, variants: readonly string[]): Platform[] =>
    variants.map((entry) => ({ os, architecture: name, variant: entry }));
  switch (architecture) {
    case 'amd64': {
      const newer = variant === '' ? [] : variantsDownTo(2, variant);
      return [...named('amd64', [...newer, '']), ...named('386', [''])];
    }
    case 'arm':
      return named('arm', variantsDownTo(5, variant));
    case 'arm64': {
      const own = variant === '' ? [''] : [variant, ''];
      return [...named('arm64', own), ...named('arm', variantsDownTo(5, 'v8'))];
    }
    default:
      return named(architecture, [variant]);
  }
}

function isSame(a: Platform, b: Platform): boolean {
  return a.os === b.os && a.architecture === b.architecture && a.variant === b.variant;
}

/**
 * Returns the rank of an image: 0 is the best, -1 does not run on the platform. WebAssembly runs on
 * every platform, and comes last.
 */
function rankOf(offered: Platform, preferred: readonly Platform[]): number {
  if (isWasm(offered)) return preferred.length;
  const normal = normalizePlatform(offered);
  return preferred.findIndex((entry) => isSame(entry, normal));
}

/** Returns whether an image for `offered` runs on `wanted`. */
export function runsOn(offered: Platform, wanted: Platform): boolean {
  return rankOf(offered, runnable(normalizePlatform(wanted))) >= 0;
}

/**
 * Like `runsOn`, but only for the same architecture: `arm/v6` for `arm/v7`, but not `386` for
 * `amd64`.
 */
export function isImageFor(offered: Platform, wanted: Platform): boolean {
  if (isWasm(offered)) return isWasm(wanted);
  const architecture = (platform: Platform) => normalizePlatform(platform).architecture;
  return architecture(offered) === architecture(wanted) && runsOn(offered, wanted);
}

/**
 * Returns all manifests that run on the platform, best first. Manifests without a platform come
 * last. Attestations, whose platform is `unknown`, are left out.
 */
export function choosePlatform<T extends { readonly platform?: Platform | undefined }>(
  manifests: readonly T[],
  wanted: Platform,
): readonly T[] {
  const preferred = runnable(normalizePlatform(wanted));
  return manifests
    .map((manifest) => {
      const { platform } = manifest;
      return { manifest, rank: platform ? rankOf(platform, preferred) : preferred.length + 1 };
    })
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank)
    .map(({ manifest }) => manifest);
}

/** Returns the form of `--platform`, such as `linux/arm/v7`. */
export function platformText({ os, architecture, variant }: Platform): string {
  return [os, architecture, variant].filter((part) => part !== '').join('/');
}

/**
 * Parses `os/architecture[/variant]`, or only an architecture for Linux. Errors: invalid_argument.
 */
export function parsePlatform(text: string): Platform {
  const parts = text.split('/');
  const [first = '', second = '', variant = ''] = parts;
  if (parts.length > 3 || parts.some((part) => !/^[A-Za-z0-9_.-]+$/.test(part))) {
    const want = 'want os/architecture[/variant], such as linux/arm64';
    throw new ShoalError('invalid_argument', `invalid platform ${JSON.stringify(text)}: ${want}`);
  }
  const isSystem = parts.length > 1;
  return normalizePlatform({
    os: isSystem ? first : 'linux',
    architecture: isSystem ? second : first,
    variant,
  });
}

/** Converts Node.js's `process.arch` to a platform. */
export function nodePlatform(arch: string): Platform {
  return normalizePlatform({ os: 'linux', architecture: arch, variant: '' });
}
