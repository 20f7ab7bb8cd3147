/** The step `takePort`, which the node's own daemon carries out. */
import type { Client } from '#services/cli/client';

export async function takePort(shoal: Client, { port }: { readonly port: number }): Promise<void> {
  await shoal.post('/shoal/v1/takeover/port', { body: { Port: port } });
}
