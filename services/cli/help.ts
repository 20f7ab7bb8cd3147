/** Help texts in docker's layout: values without brackets, then examples and a pointer to more. */
import { type Argument, type Command, Help, type Option } from 'commander';

function usageOf(argument: Argument): string {
  const name = argument.name().toUpperCase();
  if (!argument.variadic) return argument.required ? name : `[${name}]`;
  return argument.required ? `${name} [${name}...]` : `[${name}...]`;
}

/** `shoal service create`. */
function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

/** `(default "vip")`, with the quotes for text only; empty for lists, which start without values. */
function defaultOf({ flags, defaultValue, defaultValueDescription }: Option): string {
  const value = defaultValueDescription ?? defaultValue;
  if (typeof value !== 'string') return '';
  return ` (default ${flags.endsWith('<string>') ? JSON.stringify(value) : value})`;
}

/** Text in parentheses up to this length, such as `(default "vip")`, stays on one line. */
const unbrokenCharsMax = 32;
const parentheses = new RegExp(`\\([^()]{1,${unbrokenCharsMax - 2}}\\)`, 'g');
const glue = '\0';

export class ShoalHelp extends Help {
  readonly #examples: readonly string[];

  constructor(examples: readonly string[]) {
    super();
    this.#examples = examples;
    // Beside the longest options 80 columns leave 36 for the text.
    this.minWidthToWrap = unbrokenCharsMax;
  }

  override commandUsage(command: Command): string {
    const words = command.commands.length > 0 ? ['COMMAND'] : [];
    const options = command.options.length > 0 ? ['[OPTIONS]'] : [];
    const all = [...options, ...words, ...command.registeredArguments.map(usageOf)];
    return [pathOf(command), ...all].join(' ');
  }

  /** `help COMMAND` works, but `COMMAND --help` is the form that is shown. */
  override visibleCommands(command: Command): Command[] {
    return super.visibleCommands(command).filter((child) => child.name() !== 'help');
  }

  override subcommandTerm(command: Command): string {
    return command.name();
  }

  override visibleArguments(command: Command): Argument[] {
    return super.visibleArguments(command).filter(({ description }) => description !== '');
  }

  override argumentTerm(argument: Argument): string {
    return argument.name().toUpperCase();
  }

  /** `-e, --env list`; long names line up whether or not there is a short one. */
  override optionTerm({ short, long, flags }: Option): string {
    const value = /<(.+)>$/.exec(flags)?.[1];
    const names = `${short === undefined ? '   ' : `${short},`} ${long}`;
    return value === undefined ? names : `${names} ${value}`;
  }

  override optionDescription(option: Option): string {
    const choices = option.argChoices?.map((choice) => JSON.stringify(choice)).join(', ');
    const shown = choices === undefined ? '' : ` (${choices})`;
    return `${option.description}${shown}${defaultOf(option)}`;
  }

  override boxWrap(text: string, width: number): string {
    const glued = text.replace(parentheses, (match) => match.replaceAll(' ', glue));
    return super.boxWrap(glued, width).replaceAll(glue, ' ');
  }

  override formatHelp(command: Command, helper: Help): string {
    const parts = [super.formatHelp(command, helper)];
    const [alias] = command.aliases();
    if (alias !== undefined) parts.push(`Alias: ${alias}\n`);
    if (this.#examples.length > 0) {
      parts.push(`Examples:\n${this.#examples.map((line) => `  ${line}\n`).join('')}`);
    }
    if (command.commands.length > 0) {
      parts.push(`Each command has its own help: ${pathOf(command)} COMMAND --help\n`);
    }
    return parts.join('\n');
  }
}
