/** `shoal info`, `shoal version` and `shoal registry`: properties of this node. */

import type { Command } from 'commander';
import { humanMemory } from '#lib/text/memory';
import { allowedBy } from '#model/host-access/policy';
import { readStored } from '#model/settings/read';
import { settings } from '#model/settings/table';
import { retentionText } from '#model/settings/types/log-retention';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { InfoJson, VersionJson } from '#services/shared/api-types/node';
import { unlessRefused } from '#services/shared/client/api';
import { type Client, staleHeader } from '#services/shared/client/client';
import { renderVersions } from '#services/shared/service-spec/engine-version';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';
import { printObject } from '../output/inspect.ts';
import { eventsCommand } from './events/events.ts';

export function renderInfo(info: InfoJson): string {
  const { Swarm, NATS } = info;
  const managers = (Swarm.RemoteManagers ?? []).map(({ Addr }) => `   ${Addr}\n`).join('');
  const allowed = allowedBy(Swarm.Cluster?.Spec?.Labels).join(', ');
  const traffic = readStored(Swarm.Cluster?.Spec?.Labels, settings.publicTraffic);
  const retention = readStored(Swarm.Cluster?.Spec?.Labels, settings.logRetention);
  const member =
    Swarm.NodeID === ''
      ? ''
      : [
          `  NodeID: ${Swarm.NodeID}\n`,
          `  Is Manager: ${Swarm.ControlAvailable}\n`,
          Swarm.ControlAvailable
            ? `  Managers: ${Swarm.Managers ?? 0}\n  Nodes: ${Swarm.Nodes ?? 0}\n`
            : '',
          allowed === '' ? '' : `  Services May Use: ${allowed}\n`,
          traffic === 'clear' ? '  Public Traffic: clear text\n' : '',
          Swarm.Cluster ? `  Log Retention: ${retentionText(retention)}\n` : '',
          Swarm.GatewayRange ? `  Gateway Range: ${Swarm.GatewayRange}\n` : '',
          `  Node Address: ${Swarm.NodeAddr}\n`,
          managers === '' ? '' : `  Manager Addresses:\n${managers}`,
        ].join('');
  return [
    ` Name: ${info.Name}\n`,
    ` Server Version: ${info.ServerVersion}\n`,
    ` Swarm: ${Swarm.LocalNodeState}\n`,
    member,
    Swarm.Error === '' ? '' : `  Error: ${Swarm.Error}\n`,
    NATS === undefined ? '' : ` NATS: ${NATS.State} (${NATS.Servers.join(', ')})\n`,
    ` Containers running: ${info.ContainersRunning}\n`,
    ` Default Runtime: ${info.DefaultRuntime}\n`,
    ` Operating System: ${info.OperatingSystem}\n`,
    ` Kernel Version: ${info.KernelVersion}\n`,
    ` Architecture: ${info.Architecture}\n`,
    ` CPUs: ${info.NCPU}\n`,
    ` Total Memory: ${humanMemory(info.MemTotal)}\n`,
    ` Root Dir: ${info.DockerRootDir}\n`,
    ...(info.Warnings ?? []).map((warning) => ` WARNING: ${warning.replace(/^WARNING: /, '')}\n`),
  ].join('');
}

/** Undefined if this node is not a manager, or if the managers do not answer. */
async function readNodes(client: Client): Promise<readonly NodeJson[] | undefined> {
  const info = await unlessRefused(client.get<InfoJson>('/info'));
  if (!info?.Swarm.ControlAvailable) return undefined;
  // Without a leader, this manager's own copy is good enough.
  return unlessRefused(client.get<readonly NodeJson[]>('/nodes', {}, { [staleHeader]: 'true' }));
}

async function version(context: Context, own: string, format: string | undefined): Promise<void> {
  const client = { Version: own };
  if (format === undefined) context.print(`Client: shoal ${own}\n`);
  const answer = await context.client().get<VersionJson>('/version');
  // A Docker Engine has only `Version`.
  const server = { ...answer, Version: answer.ShoalVersion ?? answer.Version };
  if (format !== undefined) {
    printObject(context, { Client: client, Server: server }, format);
    return;
  }
  context.print(`Server: ${server.Version} (API ${server.ApiVersion})\n`);
  for (const part of server.Components ?? []) context.print(` ${part.Name}: ${part.Version}\n`);
  const nodes = await readNodes(context.client());
  if (nodes !== undefined) context.print(`Nodes:\n${renderVersions(nodes)}`);
}

function registryCommand(context: Context): Command {
  return new ShoalCommand('registry')
    .description("Show address and login of the registry that serves this node's images")
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .examples("shoal registry --format '{{.Username}}:{{.Password}}'")
    .action(async (flags: { format?: string }) => {
      const login = await context.client().post<Record<string, string>>('/shoal/v1/registry');
      if (flags.format !== undefined) return printObject(context, login, flags.format);
      for (const [name, value] of Object.entries(login)) context.print(`${name}: ${value}\n`);
    });
}

export function systemCommands(context: Context, own: string): Command[] {
  const info = new ShoalCommand('info')
    .description('Show the settings and state of this node')
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .examples("shoal info --format '{{.Swarm.LocalNodeState}}'")
    .action(async (flags: { format?: string }) => {
      const answer = await context.client().get<InfoJson>('/info');
      const info = { ...answer, ServerVersion: answer.ShoalVersion ?? answer.ServerVersion };
      if (flags.format !== undefined) printObject(context, info, flags.format);
      else context.print(renderInfo(info));
    });
  const versions = new ShoalCommand('version')
    .description('Show the versions of the client, the daemon, its parts and all nodes')
    .option('-f, --format <string>', 'Print as "json" or through a template')
    .examples("shoal version --format '{{.Server.Version}}'")
    .action((flags: { format?: string }) => version(context, own, flags.format));
  return [info, versions, eventsCommand(context), registryCommand(context)];
}
