/** Works out what a RUN instruction executes. */
import { posix } from 'node:path';
import { type Mount, parseMount } from '../mounts/options.ts';
import { requireOwner } from './copy/options.ts';
import { realBuildKit, refusal } from './errors.ts';
import type { Scope, Variables } from './expand.ts';
import { flagValue, flagValues, jsonList } from './flags.ts';
import type { ContainerDefaults } from './image-document.ts';
import { withShell } from './settings.ts';
import { type Instruction, textOf, withDocuments } from './split.ts';

export type StepNetwork = 'default' | 'none' | 'host';

export interface Command {
  readonly kind: 'command';
  readonly args: readonly string[];
  readonly env: Variables;
  readonly directory: string;
  /** Empty for root. */
  readonly user: string;
  readonly network: StepNetwork;
  readonly mounts: readonly Mount[];
  /** A here-document that begins with `#!`. The step runs it from `scriptDirectory`. */
  readonly script: { readonly name: string; readonly text: string } | undefined;
}

export const scriptDirectory = '/dev/pipes';

function networkOf(instruction: Instruction): StepNetwork {
  const network = flagValue(instruction, 'network') || 'default';
  if (network === 'default' || network === 'none' || network === 'host') return network;
  throw refusal(`--network=${network}: want default, none or host`);
}

function refusePrivileges(instruction: Instruction): void {
  const flag = instruction.flags.find((each) => /^--(device=|security=(?!sandbox$))/.test(each));
  if (flag === undefined) return;
  throw refusal(`Shoal does not support RUN ${flag}: ${realBuildKit}`);
}

function programOf(
  { rest, documents }: Instruction,
  config: ContainerDefaults,
  { budget }: Scope,
): Pick<Command, 'args' | 'script'> {
  const list = jsonList(rest, budget);
  if (list?.length === 0) throw refusal('RUN requires a command');
  if (list !== undefined) return { args: list, script: undefined };
  const [first] = documents;
  if (first?.opener !== rest) {
    return { args: withShell(config, withDocuments(rest, documents)), script: undefined };
  }
  const text = textOf(first);
  if (!text.startsWith('#!')) return { args: withShell(config, text), script: undefined };
  const name = posix.basename(posix.resolve('/', first.name)) || 'script';
  return { args: withShell(config, `${scriptDirectory}/${name}`), script: { name, text } };
}

/** Errors: invalid_argument. */
export function commandOf(
  instruction: Instruction,
  config: ContainerDefaults,
  scope: Scope,
): Command {
  refusePrivileges(instruction);
  const directory = posix.resolve('/', config.WorkingDir ?? '');
  const mounts: Mount[] = [];
  for (const text of flagValues(instruction, 'mount')) {
    const agentsBefore = mounts.filter(({ type }) => type === 'ssh').length;
    mounts.push(parseMount(text, scope, { directory, agentsBefore }));
  }
  const program = programOf(instruction, config, scope);
  const user = requireOwner(config.User ?? '');
  // All of these are hashed and written for each step.
  const texts = [...scope.variables, program.args, directory, user].flat();
  scope.budget.chargeSteps(texts.length >> 3);
  scope.budget.chargeBytes(texts.reduce((sum, text) => sum + text.length, 0));
  const network = networkOf(instruction);
  return { kind: 'command', ...program, env: scope.variables, directory, user, network, mounts };
}
