/** `node inspect --pretty`, with docker's fields and headings. */

import { capitalize, timeText } from '#lib/text/human';
import { humanMemory } from '#lib/text/memory';
import { nanosPerCpu } from '#lib/time-units';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { block, labelLines, lines, section } from './pretty.ts';

/** Plugins by type: `Volume: local`. */
function plugins({ Description }: NodeJson): string {
  const kinds = Map.groupBy(Description.Engine?.Plugins ?? [], ({ Type = '' }) => Type);
  const sorted = [...kinds].sort(([a], [b]) => (a < b ? -1 : 1));
  return lines(
    sorted.map(([kind, own]) => [kind, own.map(({ Name }) => Name).join(', ')]),
    ' ',
  );
}

function status({ Status, Spec, Description }: NodeJson): string {
  const isLacks = Status.Message === Description.Lacks?.join('; ');
  return block('Status', [
    ['State', capitalize(Status.State)],
    ['Message', isLacks ? undefined : Status.Message],
    ['Availability', capitalize(Spec.Availability)],
    ['Address', Status.Addr],
    ['Data Path Address', Description.DataPathAddr],
  ]);
}

/** Missing kernel features, one per line; the status message has them in one line. */
function lacks({ Description }: NodeJson): string {
  return (Description.Lacks ?? []).map((text) => ` - ${text}\n`).join('');
}

function manager({ ManagerStatus }: NodeJson): string {
  if (ManagerStatus === undefined) return '';
  return block('Manager Status', [
    ['Address', ManagerStatus.Addr],
    ['Raft Status', capitalize(ManagerStatus.Reachability)],
    ['Leader', ManagerStatus.Leader === true ? 'Yes' : 'No'],
  ]);
}

function machine({ Description }: NodeJson): string {
  const { Platform, Resources } = Description;
  const platform = block('Platform', [
    ['Operating System', Platform?.OS],
    ['Architecture', Platform?.Architecture],
  ]);
  const resources = block('Resources', [
    ['CPUs', (Resources?.NanoCPUs ?? 0) / nanosPerCpu],
    ['Memory', humanMemory(Resources?.MemoryBytes ?? 0)],
  ]);
  const runtimes = (Description.Runtimes ?? []).map(({ Name, Default, Wasm, Problem }) => {
    const notes = [
      Default && 'default',
      Wasm && 'WebAssembly',
      Problem && `does not work: ${Problem}`,
    ];
    const text = notes.filter(Boolean).join(', ');
    return ` - ${Name}${text && ` (${text})`}\n`;
  });
  return platform + resources + section('Runtimes', runtimes.join(''));
}

function trust({ Description }: NodeJson): string {
  const { TrustRoot, CertIssuerSubject, CertIssuerPublicKey } = Description.TLSInfo ?? {};
  const root = TrustRoot ? ` TrustRoot:\n${TrustRoot.trimEnd()}\n` : '';
  const issuer = lines(
    [
      ['Issuer Subject', CertIssuerSubject],
      ['Issuer Public Key', CertIssuerPublicKey],
    ],
    ' ',
  );
  return section('TLS Info', root + issuer);
}

export function renderNode(node: NodeJson): string {
  const engine = node.Description.Engine;
  return [
    lines([
      ['ID', node.ID],
      ['Name', node.Spec.Name],
    ]),
    section('Labels', labelLines(node.Spec.Labels, ' - ')),
    lines([
      ['Hostname', node.Description.Hostname],
      ['Joined at', timeText(node.CreatedAt)],
    ]),
    status(node),
    section('Lacks', lacks(node)),
    manager(node),
    machine(node),
    section('Plugins', plugins(node)),
    lines([['Engine Version', engine?.EngineVersion]]),
    section('Engine Labels', labelLines(engine?.Labels, ' - ')),
    trust(node),
  ].join('');
}
