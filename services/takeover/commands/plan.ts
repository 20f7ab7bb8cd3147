/** `shoal takeover plan`: shows the groups, their order, and what the move of each takes. */

import { counted, humanSize } from '#lib/text/human';
import { hostnameOf } from '#model/node/basics';
import { type Finding, findingJson } from '#services/daemon/takeover/finding';
import type { PublishedPort } from '#services/daemon/takeover/steps';
import type { TakeoverContext } from '../context.ts';
import type { ReportFlags } from '../flags.ts';
import { listed } from '../listed.ts';
import {
  type Estimate,
  Estimator,
  type Hub,
  type Interruption,
  type Slowest,
} from '../plan/estimate.ts';
import type { Group } from '../plan/types.ts';
import {
  paragraph,
  placeOf,
  printReport,
  type Report,
  renderJson,
  renderUnexamined,
  sections,
} from './report-text.ts';
import { type Survey, survey } from './survey.ts';
import { type JudgedGroup, verdictOf } from './verdict.ts';

type Planned = JudgedGroup & Estimate;

/** By node id. */
type Hostnames = ReadonlyMap<string, string>;

function portText({ port, protocol, mode }: PublishedPort): string {
  return `${port}/${protocol}${mode === 'host' ? ' (host)' : ''}`;
}

function seconds(ms: number): number {
  return Math.ceil(ms / 1e3);
}

function rangeText({ leastMs, mostMs }: Interruption, addedMs: number): string {
  const [least, most] = [seconds(leastMs + addedMs), seconds(mostMs + addedMs)];
  return least === most ? `${least} s` : `${least} to ${most} s`;
}

function slowestText({ names: [first, ...others] }: Slowest): string {
  return others.length === 0 ? `${first}` : `${first} and ${others.length} more`;
}

function interruptionText(interruption: Interruption | undefined): string {
  if (interruption === undefined) return 'none, because nothing runs';
  const { stop } = interruption;
  const why = `; ${slowestText(stop)} may take ${seconds(stop.ms)} s to stop`;
  return rangeText(interruption, 0) + (stop.ms === 0 ? '' : why);
}

function undoText(interruption: Interruption | undefined): string {
  if (interruption === undefined) return '';
  const { health } = interruption;
  const why = `; Docker checks the health of ${slowestText(health)} only after ${seconds(health.ms)} s`;
  return rangeText(interruption, health.ms) + (health.ms === 0 ? '' : why);
}

function volumeTexts({ volumes }: Group, hostnames: Hostnames): string[] {
  return [...Map.groupBy(volumes, ({ name }) => name)].map(([name, places]) => {
    const nodes = places.map(({ nodeId }) => hostnames.get(nodeId) ?? nodeId);
    return `${name} on ${nodes.length > 3 ? counted(nodes.length, 'node') : nodes.join(' and ')}`;
  });
}

function hubText({ network, services, stacks }: Hub): string {
  const what = stacks > 1 ? counted(stacks, 'stack') : 'the services';
  return (
    `The network ${network} links ${what} (${counted(services, 'service')} use it), so all stop ` +
    'and move at once. None starts in Shoal until the slowest has stopped.'
  );
}

function blockerText(finding: Finding): string {
  return finding.Kind === 'swarm' ? 'the swarm' : `${finding.Kind} ${placeOf(finding)}`;
}

function renderGroup(group: Planned, at: number, hostnames: Hostnames): string {
  const { name, phase, services, containers, networks, ports, imageCount, imageBytes, hub } = group;
  const size = imageBytes === undefined ? 'size not known' : humanSize(imageBytes);
  const rows: readonly (readonly [string, string])[] = [
    ['services', listed(services.map((service) => service.name))],
    ['containers', listed(containers.map((one) => `${one.name} on ${hostnames.get(one.nodeId)}`))],
    ['networks', listed(networks)],
    ['ports', listed(ports.map(portText))],
    ['volumes', listed(volumeTexts(group, hostnames))],
    ['images', imageCount === 0 ? '' : `${imageCount} (${size})`],
    ['interruption', phase === 'docker' ? interruptionText(group.interruption) : ''],
    ['in an undo', phase === 'docker' ? undoText(group.interruption) : ''],
    ['note', hub === undefined || phase !== 'docker' ? '' : hubText(hub)],
    ['BLOCKED BY', listed([...new Set(group.blockers.map(blockerText))])],
  ];
  const state = phase === 'shoal' ? ' (runs in Shoal)' : ' (see `shoal takeover status`)';
  return [
    paragraph(`${at + 1}. `, phase === 'docker' ? name : `${name}${state}`),
    ...rows
      .filter(([, text]) => text !== '')
      .map(([head, text]) => paragraph(`   ${head}`.padEnd(18), text)),
  ].join('');
}

const whatHappens =
  "An interruption does not include the applications' own start; its upper end applies if a " +
  'container ignores the signal to stop. An undo also waits for the health checks of images, ' +
  'which are not counted here. Volumes stay in place. All containers are created again, so their ' +
  'logs and their files outside of volumes and bind mounts do not move.';

function renderImages(bytesByNode: ReadonlyMap<string, number>, hostnames: Hostnames): string {
  const largest = [...bytesByNode].sort((a, b) => b[1] - a[1]);
  const sizes = largest.map(([id, bytes]) => `${humanSize(bytes)} on ${hostnames.get(id)}`);
  if (sizes.length === 0) return '';
  return paragraph(
    '',
    `Shoal copies the images before a move, which takes up to ${listed(sizes)}.`,
  );
}

function renderNext({ records }: Survey, groups: readonly Planned[], isBlocked: boolean): string {
  if (isBlocked)
    return 'Some objects block the takeover: `shoal takeover check` has the remedies.\n';
  if (records === undefined) return 'Next: `shoal takeover start`, which restarts nothing.\n';
  const next = groups.find(({ phase }) => phase !== 'shoal');
  const command = next === undefined ? 'verify' : `move ${next.name}`;
  return paragraph('Next: ', `\`shoal takeover ${command}\``);
}

export function renderPlan(found: Survey, format: ReportFlags['format']): Report {
  const { docker, inventories, unexamined: notExamined } = found;
  const { groups: judged, isBlocked } = verdictOf(found);
  const estimator = new Estimator(docker, inventories);
  const groups = judged.map((group): Planned => ({ ...group, ...estimator.of(group) }));
  const hostnames = new Map(docker.nodes.map((node) => [node.id, hostnameOf(node)]));
  const imageBytes = estimator.imageBytesByNode(groups);
  if (format === 'json') {
    const nodes = [...hostnames].map(([id, hostname]) => ({
      id,
      hostname,
      imageBytes: imageBytes.get(id),
    }));
    const shown = groups.map((group) => ({ ...group, blockers: group.blockers.map(findingJson) }));
    return { isBlocked, text: renderJson({ isBlocked, groups: shown, nodes, notExamined }) };
  }
  const order = groups.length > 1 ? ', in the order of `shoal takeover move --all`:' : '.';
  const text = sections([
    `${counted(groups.length, 'group')}${order}\n`,
    ...groups.map((group, at) => renderGroup(group, at, hostnames)),
    groups.length === 0 ? '' : paragraph('', whatHappens),
    renderImages(imageBytes, hostnames),
    renderUnexamined(found),
    renderNext(found, groups, isBlocked),
  ]);
  return { isBlocked, text };
}

export async function plan(context: TakeoverContext, flags: ReportFlags): Promise<void> {
  printReport(context, renderPlan(await survey(context, flags), flags.format));
}
