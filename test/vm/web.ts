/** Checks the service `web`, which publishes port 8080 and has replicas on both nodes. */
import assert from 'node:assert/strict';
import { addresses, eventually, type Host, hosts, type VmLab } from './lab.ts';

const replicas = 3;

/** The host names of the containers that answer when `from` sends two requests per replica. */
export async function answersAt(lab: VmLab, from: string, host: Host): Promise<string[]> {
  const url = `http://${addresses[host]}:8080/?[1-${2 * replicas}]`;
  const text = await lab.sh(from, `curl --silent --show-error --fail-early --max-time 30 '${url}'`);
  return [...new Set(text.match(/(?<=^hostname: )\w+/gm))].sort();
}

/** Waits until a client outside the swarm reaches every replica through each node. */
export async function awaitWeb(lab: VmLab): Promise<void> {
  await eventually('every replica answers through each node', async () => {
    const tasks = await lab.awaitRunning('m1', 'web', replicas);
    const names = tasks.map(({ Status }) => Status.ContainerStatus?.ContainerID?.slice(0, 12));
    names.sort();
    for (const host of hosts) assert.deepEqual(await answersAt(lab, 'switch', host), names);
    return true;
  });
}

export async function assertWebOnBothNodes(lab: VmLab): Promise<void> {
  const tasks = await lab.awaitRunning('m1', 'web', replicas);
  assert.equal(new Set(tasks.map(({ NodeID }) => NodeID)).size, hosts.length);
  await awaitWeb(lab);
}
