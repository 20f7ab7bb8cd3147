/**
 * Finds container settings that no node supports. Earlier versions accepted them, and the tasks
 * failed on their nodes.
 */
import type { ShoalError } from '#lib/errors';
import type { ContainerSpec } from '#proto/gen/swarm';
import { hostnameBytesMax, pathBytesMax } from '../base/limits.ts';
import { invalid, refusalOf, validateLine, within } from '../base/validate.ts';
import { validateHostAccess } from '../host-access/settings.ts';
import { capabilityName, sysctlOwner, ulimitNames } from '../kernel/names.ts';
import { signalNumber } from '../kernel/signals.ts';

/** Yields an `invalid_argument` error with the name of the field for each such setting. */
export function* unsupportedSettings(path: string, spec: ContainerSpec): Generator<ShoalError> {
  yield* inLines(path, spec);
  yield* longNames(path, spec);
  yield* refusalOf(() => validateHostAccess(path, spec));
  const bytes = Buffer.byteLength(spec.hostname);
  // Only the node knows the expanded text of a template; it checks the length again.
  if (!spec.hostname.includes('{{') && bytes > hostnameBytesMax) {
    const reason = `the hostname has ${bytes} bytes, the kernel allows ${hostnameBytesMax}`;
    yield invalid(`${path}.Hostname`, reason);
  }
  if (spec.stopSignal !== '') {
    const read = (): number => signalNumber(spec.stopSignal);
    yield* refusalOf(() => within(`${path}.StopSignal`, read));
  }
  for (const name of Object.keys(spec.sysctls)) {
    if (sysctlOwner(name) !== 'node') continue;
    const reason = `sysctl ${name} belongs to the node, not to a container: set it there`;
    yield invalid(`${path}.Sysctls`, reason);
  }
  for (const name of [...spec.capabilityAdd, ...spec.capabilityDrop]) {
    if (capabilityName(name) !== undefined) continue;
    const field = spec.capabilityAdd.includes(name) ? 'CapabilityAdd' : 'CapabilityDrop';
    yield invalid(`${path}.${field}`, `invalid capability '${name}'`);
  }
  for (const { name } of spec.ulimits) {
    if (ulimitNames.includes(name)) continue;
    const reason = `ulimit ${JSON.stringify(name)} does not exist: ${ulimitNames.join(', ')}`;
    yield invalid(`${path}.Ulimits`, reason);
  }
}

/** No such container could start, and the runtime's error would be too long for its connection. */
function* longNames(path: string, spec: ContainerSpec): Generator<ShoalError> {
  const references = [...spec.secrets, ...spec.configs];
  const names: Readonly<Record<string, readonly string[]>> = {
    // The first of the arguments may be a script for the image's entrypoint.
    Command: spec.command.slice(0, 1),
    Dir: [spec.dir],
    User: [spec.user],
    Groups: spec.groups,
    Sysctls: Object.entries(spec.sysctls).flat(),
    Mounts: spec.mounts.flatMap(({ source, target }) => [source, target]),
    'Secrets or Configs': references.map(({ file }) => file?.name ?? ''),
    'HealthCheck.Test':
      spec.healthcheck?.test[0] === 'CMD' ? spec.healthcheck.test.slice(1, 2) : [],
  };
  for (const [field, texts] of Object.entries(names)) {
    if (texts.every((text) => Buffer.byteLength(text) <= pathBytesMax)) continue;
    yield invalid(`${path}.${field}`, `a name or path has more than ${pathBytesMax} bytes`);
  }
}

function* inLines(path: string, spec: ContainerSpec): Generator<ShoalError> {
  const { search = [], options = [] } = spec.dnsConfig ?? {};
  const lines: readonly (readonly [string, string, readonly string[]])[] = [
    ['Hostname', 'the hostname', [spec.hostname]],
    // Tabs may separate the names there.
    ['Hosts', 'a host entry', spec.hosts.map((entry) => entry.replaceAll('\t', ' '))],
    ['DNSConfig.Search', 'a search domain', search],
    ['DNSConfig.Options', 'a resolver option', options],
  ];
  for (const [field, what, texts] of lines) {
    for (const text of texts) yield* refusalOf(() => validateLine(`${path}.${field}`, what, text));
  }
}
