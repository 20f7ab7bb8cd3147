/** What the node tells buildx about itself. buildx decides from it which options it offers. */

import type { Version, Worker } from '#proto/gen/buildkit/control';
import type { Capabilities, Capability } from '#proto/gen/buildkit/gateway';
import { nodePlatform } from '../../images/registry-client/platform.ts';

export interface WorkerDeps {
  machine(): {
    readonly daemonId: string;
    readonly hostname: string;
    readonly architecture: string;
    readonly cpus: number;
    readonly version: string;
  };
  /** The address for `--add-host NAME:host-gateway`; undefined if the node has none. */
  hostGateway(): Promise<string | undefined>;
}

const labelPrefix = 'org.mobyproject.buildkit.worker';

function enabled(ids: readonly string[]): readonly Capability[] {
  return ids.map((id) => ({ id, enabled: true, disabledReason: '' }));
}

export const capabilities: Capabilities = {
  gateway: enabled([
    ...[
      'solve.base',
      'return',
      'proto.refarray',
      'frontend.caps',
      'readfile',
      'readdir',
      'statfile',
    ],
    // For targets that build on other targets.
    ...['reference.output', 'frontend.inputs', 'gateway.evaluate'],
  ]),
  llb: enabled([
    ...['exporter.multiple', 'gc.freespacefilter'],
    // Without these, buildx would drop `--cache-to` in silence, and refuse attestations without advice.
    ...['cache.gha', 'cache.s3', 'exporter.image.attestations'],
    // buildx describes a context from a URL in LLB when it asks for a policy file.
    ...['source.git', 'source.git.fullurl', 'source.git.httpauth', 'source.git.subdir'],
    ...['source.git.keepgitdir', 'source.git.knownsshhosts', 'source.git.mountsshsock'],
    ...['source.git.checksum', 'source.git.skipsubmodules', 'source.http', 'file.base'],
    ...['constraints', 'platform', 'meta.description'],
  ]),
};

export function versionOf(deps: WorkerDeps): Version {
  return { package: 'shoal', version: `shoal-${deps.machine().version}` };
}

/**
 * The label `snapshotter` makes buildx pass on `--push`, several platforms and all outputs. Without
 * it, buildx refuses the latter with advice that only fits Docker.
 */
export async function workerOf(deps: WorkerDeps): Promise<Worker> {
  const { daemonId, hostname, architecture } = deps.machine();
  const gateway = await deps.hostGateway();
  const labels = {
    [`${labelPrefix}.executor`]: 'buildah',
    [`${labelPrefix}.snapshotter`]: 'overlayfs',
    [`${labelPrefix}.hostname`]: hostname,
    ...(gateway === undefined ? {} : { [`${labelPrefix}.moby.host-gateway-ip`]: gateway }),
  };
  return {
    id: daemonId,
    labels,
    platforms: [nodePlatform(architecture)],
    version: versionOf(deps),
  };
}
