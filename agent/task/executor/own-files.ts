/** Writes the agent's own files for a container: the files in /etc, secrets and configs. */

import { builtInDefaults, type DefaultsDeps, dnsWithDefaults } from '#machine/containers/defaults';
import type { SecretTree } from '#machine/containers/secret-files';
import type { TaskFiles } from '#machine/containers/task-files';
import {
  hostnameAddressOf,
  type TaskAttachment,
} from '#machine/network/attachment/task-attachment';
import {
  parseResolvConf,
  renderHostResolvConf,
  renderResolvConf,
} from '#machine/network/resolver/resolv-conf';
import type { MountRequest } from '#machine/runtime/types';
import { taskName } from '#model/base/task-name';
import type { Owner } from '#model/files/archive';
import { expandTemplate, templateContextOf } from '#model/templates/expand';
import { idCount, tooHigh } from '#model/userns/ids';
import { cannotBePrivate } from '#model/userns/obstacles';
import type { ContainerSpec, NodeDescription, Task } from '#proto/gen/swarm';
import type { DependencyStore } from '../../secrets/dependency-store.ts';
import { treesOf } from './carried-files.ts';
import { hostnameOf } from './container-request.ts';
import { aliasEntries } from './task-networking.ts';

export interface OwnFilesDeps extends DefaultsDeps {
  readonly taskFiles: TaskFiles;
  readonly dependencies: DependencyStore;
  describeNode(): NodeDescription;
}

export async function writeOwnFiles(
  deps: OwnFilesDeps,
  task: Task,
  spec: ContainerSpec,
  attachment: TaskAttachment,
  filesOwner: Owner | undefined,
  mounts: readonly MountRequest[],
): Promise<MountRequest[]> {
  const context = templateContextOf(task, deps.describeNode());
  const { containerId } = attachment;
  const { firstId } = attachment.networking;
  const { taskFiles, dependencies, defaults = builtInDefaults } = deps;
  const fromNode = parseResolvConf(await taskFiles.readResolvConf());
  const dns = dnsWithDefaults(spec.dnsConfig, defaults);
  // A container with its own network uses the node's resolver, which forwards to the spec's
  // servers.
  const render = attachment.networking.kind === 'own' ? renderResolvConf : renderHostResolvConf;
  const input = {
    hostname: hostnameOf(task, spec, { context, mounts }),
    address: hostnameAddressOf(attachment),
    hosts: [
      ...spec.hosts.map((entry) => expandTemplate(entry, context)),
      ...aliasEntries(task, context),
    ],
    hostGatewayIps: defaults.hostGatewayIps,
    resolvConf: render(dns, fromNode),
  };
  const etc = await taskFiles.writeEtc(containerId, input, spec.readOnly ? 'ro' : 'rw');
  const secrets = dependencies.filesOf(spec, task.id, context);
  const trees = filesOwner ? treesOf(task, spec, filesOwner, dependencies) : [];
  if (firstId !== undefined) for (const tree of trees) requireMappedOwners(task, tree);
  return [...(await taskFiles.secrets.write(containerId, secrets, trees, firstId)), ...etc];
}

/** A higher owner would be a user of another container on the node. */
function requireMappedOwners(task: Task, { targets, entries, user }: SecretTree): void {
  if (entries.every(({ owner = user }) => Math.max(...owner) < idCount)) return;
  throw cannotBePrivate(
    `task ${taskName(task)}`,
    `the owner of a file in ${targets[0]} ${tooHigh}`,
  );
}
