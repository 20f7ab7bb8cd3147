/** `shoal takeover check`: lists what a takeover would find, what would differ and what blocks. */

import { sum } from '#lib/collections';
import { counted } from '#lib/text/human';
import { stackOf } from '#model/access/roles';
import { isPredefined } from '#model/network/network';
import { isJob } from '#model/service/iteration';
import { NodeRole } from '#proto/gen/swarm';
import { type Finding, findingJson, isBlocking } from '#services/daemon/takeover/finding';
import type { TakeoverContext } from '../context.ts';
import type { ReportFlags } from '../flags.ts';
import { isIngress } from '../import/networks.ts';
import {
  paragraph,
  printReport,
  type Report,
  renderFindings,
  renderJson,
  renderUnexamined,
  sections,
} from './report-text.ts';
import { type Survey, survey } from './survey.ts';
import { verdictOf } from './verdict.ts';

/** Volumes and containers are those of the examined nodes. */
type Counts = Readonly<
  Record<
    | 'nodes'
    | 'managers'
    | 'services'
    | 'jobs'
    | 'stacks'
    | 'networks'
    | 'secrets'
    | 'configs'
    | 'volumes'
    | 'containers',
    number
  >
>;

function countsOf({ docker, inventories }: Survey): Counts {
  const { nodes, services, networks, secrets, configs } = docker;
  const jobs = services.filter(({ spec }) => isJob(spec)).length;
  const stacks = services.map(({ spec }) => stackOf(spec?.annotations));
  return {
    nodes: nodes.length,
    managers: nodes.filter(({ role }) => role === NodeRole.MANAGER).length,
    services: services.length - jobs,
    jobs,
    stacks: new Set(stacks.filter((name) => name !== '')).size,
    networks: networks.filter((network) => !isIngress(network) && !isPredefined(network)).length,
    secrets: secrets.filter(({ internal }) => !internal).length,
    configs: configs.length,
    volumes: sum(inventories.map(({ volumes }) => volumes.length)),
    containers: sum(inventories.map(({ containers }) => containers.length)),
  };
}

function renderCounts({ docker, inventories }: Survey, counts: Counts): string {
  const [cluster] = docker.clusters;
  const lock = cluster?.spec?.encryptionConfig?.autoLockManagers ? ', with autolock' : '';
  const of = (...nouns: readonly (keyof Counts)[]): string =>
    nouns.map((plural) => counted(counts[plural], plural.slice(0, -1))).join(', ');
  const [only, ...others] = inventories;
  const where = others.length === 0 ? only?.hostname : counted(inventories.length, 'node');
  const local = `${of('volumes')}, ${counted(counts.containers, 'stand-alone container')}`;
  return [
    paragraph('', `Docker Swarm ${cluster?.id}${lock}:`),
    paragraph('  ', `${of('nodes')} (${of('managers')})`),
    paragraph('  ', of('services', 'jobs', 'stacks', 'networks', 'secrets', 'configs')),
    only === undefined ? '' : paragraph('  ', `on ${where}: ${local}`),
  ].join('');
}

function renderVerdict({ records, unexamined }: Survey, blockers: readonly Finding[]): string {
  if (blockers.length > 0) {
    const objects = new Set(blockers.map(({ Kind, Name, Node }) => [Kind, Name, Node].join('\n')));
    const verb = objects.size === 1 ? 'blocks' : 'block';
    return `${counted(objects.size, 'object')} ${verb} the takeover. Nothing was changed.\n`;
  }
  const extent = unexamined.length === 0 ? 'Nothing' : 'Nothing that was examined';
  const next = records === undefined ? '`shoal takeover plan`' : '`shoal takeover move GROUP`';
  return `${extent} blocks the takeover. Nothing was changed. Next: ${next}\n`;
}

export function renderCheck(found: Survey, format: ReportFlags['format']): Report {
  const { findings, isBlocked } = verdictOf(found);
  const blockers = findings.filter(isBlocking);
  const differences = findings.filter((finding) => !isBlocking(finding));
  const objects = countsOf(found);
  if (format === 'json') {
    const clusterId = found.docker.clusters[0]?.id;
    const notExamined = found.unexamined;
    return {
      isBlocked,
      text: renderJson({
        clusterId,
        isBlocked,
        objects,
        findings: findings.map(findingJson),
        notExamined,
      }),
    };
  }
  // What blocks comes last, where the operator sees it without scrolling.
  const text = sections([
    renderCounts(found, objects),
    renderUnexamined(found),
    differences.length === 0 ? '' : `Differs in Shoal:\n${renderFindings(differences)}`,
    isBlocked ? `Blocks:\n${renderFindings(blockers)}` : '',
    renderVerdict(found, blockers),
  ]);
  return { isBlocked, text };
}

export async function check(context: TakeoverContext, flags: ReportFlags): Promise<void> {
  printReport(context, renderCheck(await survey(context, flags), flags.format));
}
