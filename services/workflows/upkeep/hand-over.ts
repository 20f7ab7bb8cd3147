/**
 * Stops the primaries of a node before its other tasks. A primary gives up its role through a program
 * such as etcd. If the member on its own node stopped at the same time, its lock would have to expire.
 */
import { settings } from '#model/settings/table';
import type { NodeJson, ServiceJson } from '#services/shared/api-types/cluster';
import { nameOf, readyCount } from './plan.ts';
import { awaitStep } from './steps.ts';
import type { Upkeep } from './types.ts';

/** The reboot goes on after this time, because some programs never elect a primary by themselves. */
const electionMsMax = 60_000;

export async function handOverPrimaries(upkeep: Upkeep, node: NodeJson): Promise<void> {
  const { swarm } = upkeep;
  const leaving = (await swarm.services()).filter(
    ({ PrimaryStatus, ServiceStatus }) =>
      PrimaryStatus?.NodeID === node.ID && readyCount(ServiceStatus) > 1,
  );
  if (leaving.length === 0) return;
  await swarm.update(node, (spec) => ({
    ...spec,
    Labels: { ...spec.Labels, [settings.handOver.name]: 'true' },
  }));
  const lacksPrimary = ({ ID, PrimaryStatus }: ServiceJson): boolean =>
    leaving.some((one) => one.ID === ID) && (PrimaryStatus?.NodeID ?? node.ID) === node.ID;
  const endMs = upkeep.nowMs() + Math.min(electionMsMax, upkeep.timeoutMs / 2);
  await awaitStep(upkeep, node, 'a new primary', async () => {
    const lacking = (await swarm.services()).filter(lacksPrimary);
    const names = lacking.map(({ Spec }) => Spec.Name).join(', ');
    if (names === '') return undefined;
    if (upkeep.nowMs() < endMs) return names;
    upkeep.print(`Node ${nameOf(node)} goes on without a new primary for ${names}`);
    return undefined;
  });
}
