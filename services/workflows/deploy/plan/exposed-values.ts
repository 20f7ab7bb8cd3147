/**
 * Finds the values of encrypted files that a deployment puts where viewers can read them, as into a
 * command. One that the running service or a config shows already is no finding. Pure.
 */
import { isPassword } from '#lib/text/password';
import { hiddenVariablesIn } from '#model/secrets/decrypted';
import type { DataSpecJson, ServiceSpecJson } from '#services/shared/api-types/specs';
import { isList, isMap, type Node, objectsOf } from '#services/shared/compose/document/node';
import type { Loaded } from '#services/shared/compose/load';
import { fullName } from '#services/shared/compose/specs/scope';
import { type Finding, named } from './types.ts';

export interface ExposureInput {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly before: readonly ServiceSpecJson[];
  readonly wanted: readonly ServiceSpecJson[];
  /** The stack's present configs. Needed only if the files are decrypted. */
  readonly configs: readonly DataSpecJson[];
}

interface Use {
  readonly option: string;
  readonly name: string;
  readonly value: string;
}

function usesIn(option: string, { value, decrypted = [], source }: Node): Use[] {
  if (isList(value) || isMap(value))
    return [...value.values()].flatMap((one) => usesIn(option, one));
  return decrypted.map((name) => ({ option, name, value: source.variable(name) ?? '' }));
}

/** Only a value that looks like a password does harm: an encrypted file may have a tag or a domain, too. */
function findingOf(owner: string, { option, name, value }: Use): Finding {
  return {
    Kind: 'value-exposed',
    Harm: isPassword(name, value) ? 'access' : 'none',
    Name: `${owner} $${name}`,
    Text: `${owner}: viewers can read the decrypted value of ${name} in its ${option}`,
    Remedy: 'If it is a secret, let the program read it from a variable or from a secret',
  };
}

function shows(spec: ServiceSpecJson | undefined, { value }: Use): boolean {
  return JSON.stringify(spec ?? '').includes(JSON.stringify(value).slice(1, -1));
}

function ofService({ stack, loaded, before, wanted }: ExposureInput, key: string, node: Node) {
  const spec = named(wanted, fullName(stack, 'services', key));
  if (spec === undefined || !isMap(node.value)) return [];
  const hidden = hiddenVariablesIn(spec.Labels);
  const environment = loaded.project.services[key]?.environment ?? {};
  const uses = [
    ...[...node.value].flatMap(([option, one]) =>
      option === 'environment' ? [] : usesIn(option, one),
    ),
    ...(loaded.decrypted.get(key) ?? [])
      .filter((name) => !hidden.has(name))
      .map((name) => ({ option: 'environment', name, value: environment[name] ?? '' })),
  ];
  const old = named(before, spec.Name);
  return uses
    .filter((use) => shows(spec, use) && !shows(old, use))
    .map((use) => findingOf(`service ${spec.Name}`, use));
}

function targetsOf(specs: readonly ServiceSpecJson[], config?: string): (string | undefined)[] {
  return specs
    .flatMap(({ TaskTemplate }) => TaskTemplate.ContainerSpec.Configs ?? [])
    .filter(({ ConfigName }) => config === undefined || ConfigName === config)
    .map(({ File }) => File?.Name);
}

/** A config that takes the place of another one in its container is only renamed. */
function ofEncryptedFile({ configs, before, wanted }: ExposureInput, config: string): Finding[] {
  const present = targetsOf(before);
  const isRenamed = targetsOf(wanted, config).some((target) => present.includes(target));
  if (isRenamed || configs.some(({ Name }) => Name === config)) return [];
  const Text = `config ${config}: viewers can read the decrypted content of its file`;
  const Remedy = 'If it has a secret, declare it under secrets instead of configs';
  return [{ Kind: 'value-exposed', Harm: 'access', Name: `config ${config}`, Text, Remedy }];
}

const textOf = (data = ''): string => Buffer.from(data, 'base64').toString();

function ofConfig(input: ExposureInput, key: string, node: Node): Finding[] {
  const { isDecrypted, wasEncrypted, variable } = node.source;
  if (wasEncrypted === undefined) return [];
  const { name: given, file, data } = input.loaded.project.configs[key] ?? {};
  const [config, text] = [given ?? fullName(input.stack, 'configs', key), textOf(data?.())];
  if (file !== undefined && wasEncrypted(file, text)) return ofEncryptedFile(input, config);
  const name = String((isMap(node.value) && node.value.get('environment')?.value) || '');
  const whole = isDecrypted?.(name) ? [{ option: 'data', name, value: variable(name) ?? '' }] : [];
  const present = input.configs.map(({ Data }) => textOf(Data));
  return [...usesIn('data', node), ...whole]
    .filter(({ value }) => text.includes(value) && !present.some((one) => one.includes(value)))
    .map((use) => findingOf(`config ${config}`, use));
}

export function exposedValues(input: ExposureInput): Finding[] {
  const { document } = input.loaded;
  const findings = [
    ...[...objectsOf(document, 'services')].flatMap(([key, node]) => ofService(input, key, node)),
    ...[...objectsOf(document, 'configs')].flatMap(([key, node]) => ofConfig(input, key, node)),
  ];
  return [...new Map(findings.map((finding) => [finding.Name, finding])).values()];
}
