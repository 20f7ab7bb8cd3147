/** Read access to the newest network tables of this node. Tables are immutable. */
import type { NetworkTable } from '#proto/gen/shoal';

export interface NetworkTablesView {
  table(networkId: string): NetworkTable | undefined;
  tables(): readonly NetworkTable[];
  /**
   * Calls `listener` with the ids of networks whose table changed or went. Returns a function that
   * removes the listener.
   */
  onChange(listener: (networkIds: readonly string[]) => void): () => void;
}

/** For a node outside a cluster. */
export const noTables = {
  table: () => undefined,
  tables: () => [],
  onChange: () => () => undefined,
  isDrained: () => true,
  forgetDrained: () => undefined,
  reportChanged: () => undefined,
} as const;
