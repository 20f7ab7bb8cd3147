/** Reads options as the daemon does, without its disk. */

import { mergeOptions, parseConfigFile } from '../daemon-json.ts';
import { type Environment, type Flags, flagsOf } from '../flags.ts';
import { OptionReader } from '../option-reader.ts';
import { parseCommandLine } from '../options.ts';

export interface FlagsInput {
  readonly args?: readonly string[];
  /** The content of the config file. */
  readonly text?: string;
  readonly environment?: Environment;
  /** The content of every file that an option names. */
  readonly otherFile?: string;
}

export function flagsFrom(input: FlagsInput): Flags {
  const { args = [], text = '', environment = {}, otherFile = '' } = input;
  const read = new OptionReader(mergeOptions(parseCommandLine(args), parseConfigFile(text, 'f')));
  const flags = flagsOf(read, { environment, readFile: () => otherFile });
  read.finish();
  return flags;
}
