/** What the networks of a node need from the agent. */

import type { NodeTables } from '#agent/tables/tables';
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import type { DefaultsDeps } from '../../containers/defaults.ts';
import type { RunCommand, StartDetached, WatchCommand } from '../command.ts';
import type { ReadProcNet } from '../listeners.ts';
import type { OpenProbe } from '../mesh/prober.ts';
import type { NodeNetworkOptions } from '../network.ts';
import type { WireguardOptions } from '../wireguard/wireguard.ts';

export interface ContainerNetworksOptions extends NodeNetworkOptions {
  readonly tunnelPort: number;
  readonly hasEgressHook: boolean;
  readonly encryption: WireguardOptions;
}

export type TablesClient = Pick<
  NodeTables,
  'table' | 'tables' | 'onChange' | 'isDrained' | 'forgetDrained' | 'reportChanged'
>;

export interface ContainerNetworksDeps extends DefaultsDeps {
  readonly run: RunCommand;
  readonly startDetached: StartDetached;
  readonly readProcNet: ReadProcNet;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly tables: TablesClient;
  readonly openProbe: OpenProbe;
  readonly conditions?: Pick<NodeConditions, 'set'> | undefined;
  /** Without it, the networks are compared with the kernel more often. */
  readonly watchCommand?: WatchCommand;
}
