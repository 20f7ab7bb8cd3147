/** Renders the differences that nodes find between their kernels and the network tables. */

import { ago } from '#lib/text/human';
import { parseDifferences } from '#model/network/verification';
import type {
  NetworkReportJson,
  NodeReportJson,
  VerifyJson,
} from '#services/shared/api-types/cluster';
import type { Context } from '../../context.ts';
import { printTable } from '../../terminal/table.ts';

function stateOf(node: NodeReportJson): string {
  if (!node.Current) return 'no answer';
  const { remaining, repaired } = parseDifferences(node.Differences);
  if (remaining.length > 0) return 'differs';
  if (node.AppliedVersion !== node.TableVersion) return 'behind';
  if (node.SilentNodes.length > 0) return 'cut off';
  return repaired.length > 0 ? 'repaired' : 'ok';
}

function versionOf({ AppliedVersion, TableVersion }: NodeReportJson): string {
  return AppliedVersion === TableVersion
    ? String(TableVersion)
    : `${AppliedVersion} of ${TableVersion}`;
}

/** One line for each difference; the first is next to the node, the others are below. */
function detailsOf(node: NodeReportJson): readonly string[] {
  const silent = (node.SilentHostnames ?? node.SilentNodes).map((name) => `no answer from ${name}`);
  const lines = node.Differences.split('\n').filter((line) => line !== '');
  const found = [...lines, ...silent];
  if (node.Error === undefined) return found;
  if (found.length === 0 && node.ReportedAt !== null) found.push('no differences');
  return [node.Error, ...found.map((line) => `last report: ${line}`)];
}

function rowsOf(network: NetworkReportJson, nowMs: number): string[][] {
  return network.Nodes.flatMap((node) => {
    const [first = '', ...more] = detailsOf(node);
    const reported = ago(nowMs, node.ReportedAt ?? undefined);
    return [
      [network.Name, node.Hostname, stateOf(node), versionOf(node), reported, first],
      ...more.map((line) => ['', '', '', '', '', line]),
    ];
  });
}

export function printVerification(context: Context, report: VerifyJson): void {
  const heads = ['NETWORK', 'NODE', 'STATE', 'TABLE', 'REPORTED', 'DETAILS'];
  const rows = report.Networks.flatMap((network) => rowsOf(network, context.nowMs()));
  printTable(context, heads, rows);
}

/** One line that names the unhealthy networks; undefined if there are none. */
export function complaintOf({ Healthy, Networks }: VerifyJson): string | undefined {
  if (Healthy) return undefined;
  const parts = Networks.filter((network) => !network.Healthy).map(({ Name, Nodes }) => {
    const bad = Nodes.filter((node) => !node.Healthy).length;
    return `${Name} (${bad} of ${Nodes.length} nodes)`;
  });
  return `networks with problems that remain: ${parts.join(', ')}`;
}
