/** Finds CDI devices in the spec files of the node. A broken file affects only its own devices. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '#lib/errors';
import { readTextFile } from '#lib/files/read-text';
import { cdiDirectories } from '../runtime/access.ts';
import { type CdiEdits, type CdiNode, type CdiSpec, parseCdiSpec } from './cdi-spec.ts';
import { requireDevice, unlessAbsent } from './device-nodes.ts';
import type { GrantedDevice, SpecEdits } from './edits.ts';
import type { OciUser } from './oci.ts';

export interface CdiCatalog {
  /** By name: the edits that the devices of its file share, and its own. */
  readonly devices: ReadonlyMap<string, readonly CdiEdits[]>;
  /** Why files or devices were left out. */
  readonly problems: readonly string[];
}

async function readSpec(path: string): Promise<CdiSpec> {
  // Loaded on demand: most nodes have no such devices.
  const { default: yaml } = await import('yaml');
  // JSON is YAML, too. In version 1.1, which Go reads, the file mode 0666 is octal.
  const options = { version: /\.json$/i.test(path) ? '1.2' : '1.1', logLevel: 'error' } as const;
  return parseCdiSpec(yaml.parse((await readTextFile(path)).replace(/\r\n?/g, '\n'), options));
}

export async function readCdiCatalog(directories: readonly string[]): Promise<CdiCatalog> {
  const devices = new Map<string, readonly CdiEdits[]>();
  const problems: string[] = [];
  for (const directory of directories) {
    const owners = new Map<string, string>();
    const add = (path: string, spec: CdiSpec): void => {
      for (const [name, edits] of spec.devices) {
        if (owners.has(name)) {
          devices.delete(name);
          problems.push(`both ${owners.get(name)} and ${path} define ${name}`);
        } else {
          devices.set(name, [spec.edits, edits]);
          owners.set(name, path);
        }
      }
    };
    const files = (await unlessAbsent(readdir(directory))) ?? [];
    for (const file of files.filter((name) => /\.(?:json|ya?ml)$/i.test(name)).sort()) {
      const path = join(directory, file);
      try {
        add(path, await readSpec(path));
      } catch (error) {
        if (!(error instanceof Error)) throw error;
        problems.push(`${path}: ${error.message.split(/:?\n/)[0]}`);
      }
    }
  }
  return { devices, problems };
}

/** For error messages: what the node has, and what is wrong with its files. */
export function describeCatalog({ devices, problems }: CdiCatalog): string {
  const names = [...devices.keys()].join(', ') || 'no devices';
  return [`the specs in ${cdiDirectories.join(' and ')} define ${names}`, ...problems].join('; ');
}

/** By default a device belongs to the container's user, who could not open it otherwise. */
async function grant(wanted: CdiNode, { uid, gid }: OciUser): Promise<GrantedDevice> {
  const { node, hostPath, permissions } = wanted;
  const { type, major = 0 } = node;
  const isComplete = type === 'p' || (type !== undefined && major > 0);
  const found = isComplete ? { type, major, minor: 0 } : await requireDevice(hostPath);
  return { node: { ...found, uid, gid, ...node }, permissions };
}

/** Errors: failed_precondition for a name that no spec has, or a missing device. */
export async function cdiEdits(
  names: readonly string[],
  catalog: CdiCatalog,
  user: OciUser,
): Promise<readonly SpecEdits[]> {
  const missing = names.filter((name) => !catalog.devices.has(name));
  if (missing.length > 0) {
    const message = `unresolvable CDI devices ${missing.join(', ')}: ${describeCatalog(catalog)}`;
    throw new ShoalError('failed_precondition', message);
  }
  const distinct = new Set(names.flatMap((name) => catalog.devices.get(name) ?? []));
  return Promise.all(
    [...distinct].map(async ({ deviceNodes, ...edits }) => ({
      ...edits,
      devices: await Promise.all(deviceNodes.map((node) => grant(node, user))),
    })),
  );
}
