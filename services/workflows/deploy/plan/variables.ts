/**
 * Finds what variables that are not set do to a stack. A setting that already runs as the files give
 * it has no finding, so none comes back after its deployment. No finding quotes a value. Pure.
 */
import { own } from '#lib/objects';
import { contentLines } from '#lib/text/secret-text';
import { hiddenVariablesIn } from '#model/secrets/decrypted';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Hole } from '#services/shared/compose/document/node';
import type { Loaded } from '#services/shared/compose/load';
import type { Environment } from '#services/shared/compose/model/environment';
import { cleanPath } from '#services/shared/compose/model/volumes';
import { type Gap, gapsOf } from '#services/shared/compose/specs/gaps';
import { fullName } from '#services/shared/compose/specs/scope';
import { imageLabel } from '#services/shared/service-spec/stack-labels';
import { type Finding, named, type VariableOrigin } from './types.ts';

export interface VariablesInput {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly before: readonly ServiceSpecJson[];
  readonly wanted: readonly ServiceSpecJson[];
  readonly unread: VariableOrigin['unread'];
  /** Without `former`: whether what runs may have had variables. If not, another default is an edit. */
  readonly hadVariables: boolean;
  readonly changedSecrets: readonly string[];
  /** The names of the variables that had a value in the deployment that runs. */
  readonly former?: readonly string[] | undefined;
  readonly empty?: VariableOrigin['empty'] | undefined;
  readonly cut?: VariableOrigin['cut'] | undefined;
  /** The deployment changes nothing, and so leaves no record that would end a finding. */
  readonly isUnchanged?: boolean;
}

/** What the deployment does to a setting. `lost` means that its holes had other values. */
type Effect = 'none' | 'new' | 'lost';

function environmentOf(spec: ServiceSpecJson): Map<string, string> {
  const entries = (spec.TaskTemplate.ContainerSpec?.Env ?? []).map((entry) => entry.split('='));
  return new Map(entries.map(([name = '', ...value]) => [name, value.join('=')]));
}

/** The ways in which a file may write the setting. None if it is not compared. */
function textsOf(spec: ServiceSpecJson, { option, key }: Gap): string[] {
  const { ContainerSpec: container, Placement, Resources } = spec.TaskTemplate;
  const words = (list: readonly string[] = []): string[] => [...list, list.join(' ')];
  const ports = spec.EndpointSpec?.Ports ?? [];
  const all: Record<string, () => unknown> = {
    environment: () => environmentOf(spec).get(key),
    image: () => spec.Labels?.[imageLabel],
    command: () => words(container.Args),
    entrypoint: () => words(container.Command),
    'healthcheck.test': () => container.Healthcheck?.Test,
    labels: () => container.Labels?.[key],
    user: () => container.User,
    hostname: () => container.Hostname,
    working_dir: () => container.Dir,
    volumes: () => container.Mounts?.find(({ Target = '' }) => cleanPath(Target) === key)?.Source,
    ports: () => ports.map((port) => `${port.PublishedPort}:${port.TargetPort}`),
    'ports.published': () => ports.map((port) => port.PublishedPort),
    'deploy.labels': () => spec.Labels?.[key],
    'deploy.placement.constraints': () => Placement?.Constraints,
    'deploy.resources.limits.cpus': () => Resources?.Limits?.NanoCPUs,
    'deploy.resources.limits.memory': () => Resources?.Limits?.MemoryBytes,
  };
  return [own(all, option)?.() ?? []].flat().map(String);
}

/** Whether some values in the holes give the text. A command has lost its quotes and spaces. */
function fits(text: string, { around }: Gap): boolean {
  const [whole = '', first = '', ...rest] = [text, ...around].map((one) =>
    one.replace(/[\s"'\\]/g, ''),
  );
  let at = first.length;
  for (const part of rest) {
    const found = whole.indexOf(part, at);
    if (found === -1) return false;
    at = found + part.length;
  }
  return whole.startsWith(first) && whole.endsWith(rest.at(-1) ?? '');
}

function effectOn(old: ServiceSpecJson | undefined, spec: ServiceSpecJson, gap: Gap): Effect {
  if (old === undefined) return 'new';
  const holes =
    gap.option === 'environment' ? hiddenVariablesIn(old.Labels).get(gap.key) : undefined;
  if (holes !== undefined) return gap.holes.length > holes ? 'lost' : 'none';
  const [before, after] = [textsOf(old, gap), textsOf(spec, gap)];
  // An item that is only a variable fits any other item of its list, too.
  const filled = gap.around.map((text, at) => text + (gap.holes[at]?.fallback ?? '')).join('');
  if (before.includes(filled)) return 'none';
  if (before.some((text) => text !== '' && !after.includes(text) && fits(text, gap))) return 'lost';
  return after.every((text) => before.includes(text)) ? 'none' : 'new';
}

function judge(
  { unread, hadVariables, former }: VariablesInput,
  owner: string,
  gap: Gap,
  effect: Effect,
): Finding[] {
  if (effect === 'none') return [];
  const setting = `${gap.option} ${gap.key}`.trim();
  const isMount = ['volumes', 'driver_opts.device'].includes(gap.option);
  return gap.holes.flatMap(({ name, fallback }: Hole): Finding[] => {
    const Name = `${owner} ${setting} $${name}`;
    const cause = `${owner}: ${setting} uses ${name ? `the variable ${name}` : 'a variable'}, which is not set`;
    const value = unread?.values.get(name);
    if (unread !== undefined && value && value !== fallback) {
      const Text = `${cause}, because ${unread.path} is not read`;
      return [
        { Kind: 'env-unread', Harm: 'value', Name, Text, Remedy: 'Name that file with --env-file' },
      ];
    }
    const Remedy = name
      ? 'Set the variable in an --env-file, or write the value into the file'
      : 'For a dollar sign, write $$. In an env file, put a value with $ or # in single quotes';
    if (isMount && fallback === undefined) {
      return [
        {
          Kind: 'mount-variable',
          Harm: 'data',
          Name,
          Text: `${cause}, so another source is mounted`,
          Remedy,
        },
      ];
    }
    const hadValue = former?.includes(name) ?? hadVariables;
    if (effect !== 'lost' || (fallback !== undefined && !hadValue)) return [];
    const Text = `${cause}, so ${fallback ? 'the default replaces' : 'it loses'} its present value`;
    return [{ Kind: 'value-lost', Harm: 'value', Name, Text, Remedy }];
  });
}

function emptiedFiles(
  { envFiles }: Loaded,
  key: string,
  old: ServiceSpecJson,
  spec: ServiceSpecJson,
): Finding[] {
  const file = envFiles.get(key)?.find(({ text }) => contentLines(text).length === 0);
  const kept = environmentOf(spec);
  const plain = [...environmentOf(old)].flatMap(([name, value]) => (value ? name : []));
  const lost = [...plain, ...hiddenVariablesIn(old.Labels).keys()].filter(
    (name) => !kept.has(name),
  );
  if (file === undefined || lost.length === 0) return [];
  const names = lost.join(', ');
  const Text = `service ${spec.Name} loses ${names}, and its env_file ${file.name} is empty`;
  const Remedy = 'Restore the file, or remove it from env_file';
  return [
    {
      Kind: 'value-lost',
      Harm: 'value',
      Name: `service ${spec.Name} env_file ${names}`,
      Text,
      Remedy,
    },
  ];
}

/** Puts back the variables that go into secrets, so that their move is no loss. */
function withAllVariables(spec: ServiceSpecJson, environment: Environment): ServiceSpecJson {
  const { ContainerSpec: container } = spec.TaskTemplate;
  const hidden = [...hiddenVariablesIn(spec.Labels).keys()];
  const Env = [...(container.Env ?? []), ...hidden.map((name) => `${name}=${environment[name]}`)];
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...container, Env } } };
}

function ofService(input: VariablesInput, key: string): Finding[] {
  const { stack, loaded, before, wanted } = input;
  const name = fullName(stack, 'services', key);
  const [old, next] = [named(before, name), named(wanted, name)];
  if (next === undefined) return [];
  const spec = withAllVariables(next, loaded.project.services[key]?.environment ?? {});
  return [
    ...gapsOf(loaded, 'services', key).flatMap((gap) =>
      judge(input, `service ${name}`, gap, effectOn(old, spec, gap)),
    ),
    ...(old === undefined ? [] : emptiedFiles(loaded, key, old, spec)),
  ];
}

function objectsUsedBy(specs: readonly ServiceSpecJson[]): Set<string> {
  return new Set(
    specs.flatMap(({ TaskTemplate: { ContainerSpec: container } }) => [
      ...(container?.Mounts ?? []).map(({ Source }) => `volume ${Source}`),
      ...(container?.Secrets ?? []).map(({ SecretName }) => `secret ${SecretName}`),
      ...(container?.Configs ?? []).map(({ ConfigName }) => `config ${ConfigName}`),
    ]),
  );
}

function ofObjects(input: VariablesInput, kind: 'volume' | 'secret' | 'config'): Finding[] {
  const { stack, loaded, changedSecrets } = input;
  const [before, after] = [objectsUsedBy(input.before), objectsUsedBy(input.wanted)];
  return Object.entries(loaded.project[`${kind}s`]).flatMap(([key, object]) => {
    const name: string = object.name ?? fullName(stack, `${kind}s`, key);
    const owner = `${kind} ${name}`;
    const effect = after.has(owner) && !before.has(owner) ? 'new' : 'none';
    const isChanged = kind === 'secret' && changedSecrets.includes(name);
    return gapsOf(loaded, `${kind}s`, key).flatMap((gap) =>
      judge(input, owner, gap, isChanged && gap.option === 'content' ? 'lost' : effect),
    );
  });
}

/** For the settings that cannot be compared with what runs, such as a build's arguments. */
function lostVariables(
  { loaded, former = [], isUnchanged }: VariablesInput,
  found: readonly Finding[],
): Finding[] {
  if (isUnchanged === true) return [];
  return loaded.unset
    .filter(
      (name) => former.includes(name) && !found.some(({ Name }) => Name.endsWith(` $${name}`)),
    )
    .map((name) => ({
      Kind: 'value-lost',
      Harm: 'value',
      Name: `$${name}`,
      Text: `the variable ${name} had a value in the last deployment, and is not set any more`,
      Remedy: `Set it in an --env-file, or write \${${name}:-} if it may be empty`,
    }));
}

/** The variables whose new value replaces one that runs: under their own name, or in a secret. */
function replacingVariables(input: VariablesInput): string[] {
  const { stack, loaded, before, wanted, changedSecrets } = input;
  const ofServices = wanted.flatMap((spec) => {
    const running = environmentOf(named(before, spec.Name) ?? spec);
    return [...environmentOf(spec)].flatMap(([name, value]) =>
      (running.get(name) || value) === value ? [] : name,
    );
  });
  const ofSecrets = Object.entries(loaded.project.secrets).flatMap(
    ([key, { name, environment }]) =>
      changedSecrets.includes(name ?? fullName(stack, 'secrets', key)) ? (environment ?? []) : [],
  );
  return [...ofServices, ...ofSecrets];
}

function shortenedVariables(input: VariablesInput): Finding[] {
  const { former = [], empty, cut, isUnchanged } = input;
  // The record lacks a variable that was cut then, too.
  const cutAgain = replacingVariables(input).filter((name) => cut?.has(name));
  const names = isUnchanged === true ? [] : [...new Set([...former, ...cutAgain])];
  return names.flatMap((name): Finding | [] => {
    if (!empty?.has(name) && !cut?.has(name)) return [];
    const [now, Remedy] = cut?.has(name)
      ? [
          'lacks a part',
          'Put a value with $ or # in single quotes, or set the variable that it uses',
        ]
      : ['is empty', 'Check the --env-file or the secret of the pipeline that sets it'];
    const Text = `the variable ${name} had a value in the last deployment, and ${now} now`;
    return { Kind: 'value-lost', Harm: 'value', Name: `$${name}`, Text, Remedy };
  });
}

export function missingValues(input: VariablesInput): Finding[] {
  const findings = [
    ...Object.keys(input.loaded.project.services).flatMap((key) => ofService(input, key)),
    ...(['volume', 'secret', 'config'] as const).flatMap((kind) => ofObjects(input, kind)),
  ];
  const distinct = new Map(findings.map((finding) => [finding.Name, finding]));
  return [...distinct.values(), ...lostVariables(input, findings), ...shortenedVariables(input)];
}

/** The values that run as one format reads an env file, which is now read in the other. */
export function rereadValues({
  stack,
  loaded,
  before,
}: Pick<VariablesInput, 'stack' | 'loaded' | 'before'>): Finding[] {
  return [...loaded.interpreted].flatMap(([service, lines]) => {
    const old = named(before, fullName(stack, 'services', service));
    if (old === undefined) return [];
    const running = environmentOf(old);
    return lines
      .filter(({ place, value }) => running.get(place.key) === value)
      .map(
        ({ place: { file, key }, format }): Finding => ({
          Kind: 'value-lost',
          Harm: 'value',
          Name: `service ${old.Name} environment ${key}`,
          Text: `service ${old.Name}: ${key} gets another value, because ${file} is read ${format === 'raw' ? "in Compose's format" : 'as it is written'}`,
          Remedy: `To keep the value, ${format === 'raw' ? 'put it in single quotes, or name the file as {path: FILE, format: raw}' : 'name the file as {path: FILE}'}`,
        }),
      );
  });
}
