/** Finds where a stack would get other values or files than the author of its files has meant. Pure. */
import { isGitActor } from '#model/events/actor';
import { hiddenVariablesIn } from '#model/secrets/decrypted';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import type { Loaded } from '#services/shared/compose/load';
import { fullName } from '#services/shared/compose/specs/scope';
import type { Step } from '../context.ts';
import { type Past, wholeHistory } from '../history/past.ts';
import { type ExposureInput, exposedValues } from './exposed-values.ts';
import { type Finding, named, type VariableOrigin } from './types.ts';
import { missingValues, rereadValues } from './variables.ts';

export interface DoubtsInput extends Pick<ExposureInput, 'configs'> {
  readonly stack: string;
  readonly loaded: Loaded;
  readonly variables: VariableOrigin | undefined;
  readonly past: Past;
  readonly wanted: readonly ServiceSpecJson[];
  readonly isPush: boolean;
  /** Undefined without a dry run of the daemon. */
  readonly steps: readonly Step[] | undefined;
  /** About files that are used without their real content. */
  readonly ofFiles: readonly Finding[];
}

function updated({ steps = [] }: DoubtsInput, kind: Step['Kind']): string[] {
  return steps.flatMap(({ Action, Kind, Name }) =>
    Action === 'update' && Kind === kind ? Name : [],
  );
}

/** The paths of the files whose content replaces a value that runs. */
function replacingFiles(input: DoubtsInput, before: readonly ServiceSpecJson[]): string[] {
  const { stack, loaded, wanted } = input;
  const ofObjects = (['secret', 'config'] as const).flatMap((kind) =>
    Object.entries(loaded.project[`${kind}s`]).flatMap(([key, { name, file }]) =>
      updated(input, kind).includes(name ?? fullName(stack, `${kind}s`, key)) ? (file ?? []) : [],
    ),
  );
  const ofServices = [...loaded.envFiles].flatMap(([key, files]) => {
    const [old = [], next = []] = [before, wanted].map((specs) => {
      const { Labels, TaskTemplate } = named(specs, fullName(stack, 'services', key)) ?? {};
      return [...(TaskTemplate?.ContainerSpec.Env ?? []), ...hiddenVariablesIn(Labels).keys()];
    });
    const isChanged = old.some((entry) => !next.includes(entry));
    return isChanged ? files.map(({ name }) => name) : [];
  });
  return [...ofObjects, ...ofServices];
}

/** The record of the files that run. A deployment by hand that changes nothing records no variables. */
function lastRecord(past: Past): DeploymentJson | undefined {
  return wholeHistory(past)
    .flatMap(({ record }) => record ?? [])
    .filter(({ State, Restored }) => (State === 'succeeded' || State === 'detached') && !Restored)
    .findLast((record) => record.Number > 0 || isGitActor(record.Actor));
}

export function doubtsOf(input: DoubtsInput): Finding[] {
  const { stack, loaded, variables, past, wanted, isPush, steps, ofFiles } = input;
  const before = past.services.map(({ service }) => service.Spec);
  const last = lastRecord(past);
  const followsPerson = isPush && !isGitActor(last?.Actor ?? '');
  const replacing = replacingFiles(input, before);
  return [
    ...missingValues({
      ...{ stack, loaded, before, wanted, unread: variables?.unread },
      hadVariables: variables?.hasEnvFiles === true || followsPerson,
      former: last?.Variables,
      empty: variables?.empty,
      cut: variables?.cut,
      isUnchanged: steps?.length === 0 && !isPush,
      changedSecrets: updated(input, 'secret'),
    }),
    ...rereadValues({ stack, loaded, before }),
    ...exposedValues({ ...input, before }),
    // The reader of the files has warned a person already.
    ...ofFiles.flatMap((doubt): Finding | [] =>
      isPush || replacing.includes(doubt.Name) ? { ...doubt, Harm: 'value', Lasts: true } : [],
    ),
  ];
}

/** A stack with these findings looks healthy, but does not work as its files say. */
const unnoticedKinds: readonly Finding['Kind'][] = [
  'edit-kept',
  'edit-early',
  'data-split',
  'path-unfit',
];

/** No user reads the warnings of a push, so it also needs consent to what would go unnoticed. */
export function inPush(finding: Finding): Finding {
  const isUnnoticed = finding.Harm === 'none' && unnoticedKinds.includes(finding.Kind);
  return isUnnoticed ? { ...finding, Harm: 'value' } : finding;
}
