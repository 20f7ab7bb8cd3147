/** Asks the machine of a node whether it is up. Its kernel answers even if its daemon does not. */
import type { Node } from '#proto/gen/swarm';

/** The port of managers, which firewalls often leave open. A refusal is an answer, too. */
const probedPort = 2377;

export interface MachineProbe {
  readonly isMachineUp?: ((address: string) => Promise<boolean>) | undefined;
}

export async function machineAnswers(probe: MachineProbe, { status }: Node): Promise<boolean> {
  if (!status?.addr) return false;
  const host = status.addr.includes(':') ? `[${status.addr}]` : status.addr;
  return (await probe.isMachineUp?.(`${host}:${probedPort}`)) === true;
}
