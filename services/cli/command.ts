/**
 * commander's Command with two habits of docker's: help texts have docker's layout, and a boolean
 * flag may be written with its value, `--detach=false`. `.command()` passes both on to subcommands.
 */
import { Command, type Option } from 'commander';
import { collect } from './collect.ts';
import { ShoalHelp } from './help.ts';

const values: Readonly<Record<string, boolean>> = {
  true: true,
  t: true,
  '1': true,
  false: false,
  f: false,
  '0': false,
};

function isSwitch(option: Option): boolean {
  return !option.required && !option.optional && !option.negate;
}

export class ShoalCommand extends Command {
  /** Whether everything after the first argument is left to the container's command. */
  #stopsAtArgument = false;
  #examples: readonly string[] = [];

  constructor(name?: string) {
    super(name);
    this.helpOption('-h, --help', 'Show this help');
  }

  override createCommand(name?: string): ShoalCommand {
    return new ShoalCommand(name);
  }

  override createHelp(): ShoalHelp {
    return Object.assign(new ShoalHelp(this.#examples), this.configureHelp());
  }

  /** Whole command lines, printed below the options. */
  examples(...lines: readonly string[]): this {
    this.#examples = lines;
    return this;
  }

  /** Gives the command the last word of `now` as its name, and writes its examples with `now`. */
  respell(before: string, now: string): this {
    this.#examples = this.#examples.map((line) => line.replace(before, now));
    return this.name(now.slice(now.lastIndexOf(' ') + 1));
  }

  /** Adds an option that may be repeated. Its value is the list of all that were given. */
  listOption(flags: string, description: string): this {
    return this.option(flags, description, collect, []);
  }

  get exampleLines(): readonly string[] {
    return this.#examples;
  }

  override passThroughOptions(passThrough = true): this {
    this.#stopsAtArgument = passThrough;
    return super.passThroughOptions(passThrough);
  }

  override parseOptions(argv: string[]): ReturnType<Command['parseOptions']> {
    return super.parseOptions(this.#takeSwitches(argv));
  }

  /** Sets the switches that carry a value, and returns `argv` without them. */
  #takeSwitches(argv: readonly string[]): string[] {
    const rest: string[] = [];
    for (let at = 0; at < argv.length; at++) {
      const arg = argv[at] ?? '';
      const stops = this.#stopsAtArgument || this.commands.length > 0;
      const ends = arg === '--' || (stops && !arg.startsWith('-'));
      if (ends) return [...rest, ...argv.slice(at)];
      if (this.#takeSwitch(arg)) continue;
      rest.push(arg);
      const option = this.options.find(({ long, short }) => arg === long || arg === short);
      const value = argv[at + 1];
      if (option?.required === true && value !== undefined) {
        rest.push(value);
        at++;
      }
    }
    return rest;
  }

  #takeSwitch(arg: string): boolean {
    const [name, text, ...more] = arg.split('=');
    const value = values[text?.toLowerCase() ?? ''];
    const option = this.options.find((candidate) => candidate.long === name);
    if (option === undefined || value === undefined || more.length > 0 || !isSwitch(option)) {
      return false;
    }
    this.setOptionValueWithSource(option.attributeName(), value, 'cli');
    return true;
  }
}
