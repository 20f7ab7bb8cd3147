/**
 * `shoal network connect` and `disconnect`: attaches containers of this node to further networks.
 */
import { path } from '#services/shared/client/api';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';

interface ConnectFlags {
  readonly alias: readonly string[];
  readonly ip?: string;
  readonly ip6?: string;
}

async function connect(
  context: Context,
  network: string,
  container: string,
  { alias, ip = '', ip6 = '' }: ConnectFlags,
): Promise<void> {
  const IPAMConfig = { IPv4Address: ip, IPv6Address: ip6 };
  const body = { Container: container, EndpointConfig: { Aliases: alias, IPAMConfig } };
  await context.client().post(path`/networks/${network}/connect`, { body });
}

async function disconnect(
  context: Context,
  network: string,
  container: string,
  { force = false }: { readonly force?: boolean },
): Promise<void> {
  const body = { Container: container, Force: force };
  await context.client().post(path`/networks/${network}/disconnect`, { body });
}

export function addConnectCommands(network: ShoalCommand, context: Context): void {
  network
    .command('connect')
    .description('Give the container an address on a network')
    .argument('<network>')
    .argument('<container>')
    .listOption('--alias <list>', "Another name for the container in the network's DNS")
    .option('--ip <string>', 'IPv4 address of the container')
    .option('--ip6 <string>', 'IPv6 address of the container')
    .examples('shoal network connect --alias db backend postgres')
    .action((name: string, container: string, flags: ConnectFlags) =>
      connect(context, name, container, flags),
    );
  network
    .command('disconnect')
    .description('Take a container off a network')
    .argument('<network>')
    .argument('<container>')
    .option('-f, --force', 'No effect: disconnecting never asks')
    .examples('shoal network disconnect backend postgres')
    .action((name: string, container: string, flags: { force?: boolean }) =>
      disconnect(context, name, container, flags),
    );
}
