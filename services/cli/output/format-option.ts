/** `--format` of commands that print either text for people or JSON, and take no template. */
import { Option } from 'commander';

export interface FormatFlags {
  readonly format?: string;
}

export function formatOption(description: string): Option {
  return new Option('--format <string>', description).choices(['text', 'json']);
}
