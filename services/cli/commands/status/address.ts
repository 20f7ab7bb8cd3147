/** The lines of `shoal status` about the floating addresses. */
import { printable } from '#lib/text/printable';
import type { EdgeAddressJson } from '#services/shared/api-types/status';

function obstacleOf({ Excluded, Unfit }: EdgeAddressJson['Nodes'][number]): string | undefined {
  return Excluded ?? Unfit;
}

/** `max` limits the nodes of each list. */
export function addressLines(address: EdgeAddressJson | undefined, max: number): string[] {
  if (address === undefined) return [];
  const { Addresses, Job, Nodes } = address;
  const subject = `Address ${Addresses.join(', ') || 'in DNS'}`;
  if (address.HolderUnknown)
    return [`${subject}: its holder has not reported to the new leader yet.`];
  const names = (nodes: EdgeAddressJson['Nodes']): string => {
    const more = nodes.length > max ? ` and ${nodes.length - max} more` : '';
    return (
      (nodes
        .slice(0, max)
        .map(({ Hostname }) => Hostname)
        .join(', ') || 'no node') + more
    );
  };
  const holders = Nodes.filter(({ Holds }) => Holds);
  const others = Nodes.filter(({ Holds }) => !Holds);
  const spares = others.filter((node) => obstacleOf(node) === undefined);
  const excluded = others.filter((node) => obstacleOf(node) !== undefined).slice(0, max);
  const means = Job === undefined ? '' : ` by job ${Job}`;
  return [
    `${subject} is on ${names(holders)}; ${names(spares)} can take over${means}.`,
    ...excluded.map((node) => `  ${node.Hostname} cannot: ${printable(obstacleOf(node) ?? '')}`),
  ];
}
