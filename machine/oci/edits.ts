/** Adds devices, and what their drivers need, to the spec of a container. Pure. */
import { mergeEnv } from './command.ts';
import { replaceMounts } from './mounts.ts';
import type { OciDevice, OciDeviceRule, OciHook, OciMount, OciSpec } from './oci.ts';

export interface GrantedDevice {
  readonly node: OciDevice;
  /** Any of `r`, `w` and `m`; empty for a node that cannot be opened. */
  readonly permissions: string;
}

export interface SpecEdits {
  readonly devices?: readonly GrantedDevice[];
  readonly env?: readonly string[];
  readonly mounts?: readonly OciMount[];
  readonly hooks?: readonly (OciHook & { readonly hookName: string })[];
  readonly additionalGids?: readonly number[];
}

function rulesOf({ node: { type, major, minor }, permissions }: GrantedDevice): OciDeviceRule[] {
  if (type === 'p' || permissions === '') return [];
  return [{ allow: true, type, major, minor, access: permissions }];
}

/** A device, variable or mount replaces an earlier one of the same name. */
export function applyEdits(spec: OciSpec, edits: SpecEdits): OciSpec {
  const { devices = [], env = [], mounts = [], additionalGids = [] } = edits;
  const { process: main, linux } = spec;
  const nodes = [...(linux.devices ?? []), ...devices.map(({ node }) => node)];
  const hooks = { ...spec.hooks };
  for (const { hookName, ...hook } of edits.hooks ?? []) {
    hooks[hookName] = [...(hooks[hookName] ?? []), hook];
  }
  const gids = new Set([...main.user.additionalGids, ...additionalGids]);
  return {
    ...spec,
    process: {
      ...main,
      env: mergeEnv(main.env, env),
      user: { ...main.user, additionalGids: [...gids] },
    },
    mounts: replaceMounts(spec.mounts, mounts),
    hooks,
    linux: {
      ...linux,
      devices: [...new Map(nodes.map((node) => [node.path, node])).values()],
      resources: {
        ...linux.resources,
        devices: [...linux.resources.devices, ...devices.flatMap(rulesOf)],
      },
    },
  };
}
