/** `shoal image save`, `load` and `import`. */
import { createReadStream } from 'node:fs';
import { saveFile } from '#services/shared/client/save-file';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { showMessages } from './messages.ts';

async function load(context: Context, flags: { input?: string; quiet?: boolean }): Promise<void> {
  const stream = flags.input === undefined ? context.input() : createReadStream(flags.input);
  const answer = await context.client().open('POST', '/images/load', {
    query: { quiet: flags.quiet === true ? '1' : '0' },
    headers: { 'content-type': 'application/x-tar' },
    stream,
  });
  await showMessages(context, answer, false);
}

async function save(
  context: Context,
  names: readonly string[],
  file: string | undefined,
): Promise<void> {
  async function* archive(): AsyncGenerator<Uint8Array> {
    const query = new URLSearchParams(names.map((name): [string, string] => ['names', name]));
    yield* await context.client().open('GET', `/images/get?${query}`);
  }
  await (file === undefined ? context.write(archive()) : saveFile(file, archive()));
}

interface ImportFlags {
  readonly change: readonly string[];
  readonly message?: string;
  readonly platform?: string;
}

async function importFiles(
  context: Context,
  source: string,
  repo: string | undefined,
  { change, message, platform }: ImportFlags,
): Promise<void> {
  const isUrl = /^https?:\/\//.test(source);
  const changes = change.join('\n') || undefined;
  const answer = await context.client().open('POST', '/images/create', {
    query: { fromSrc: isUrl ? source : '-', repo, changes, message, platform },
    headers: { 'content-type': 'application/x-tar' },
    ...(isUrl ? {} : { stream: source === '-' ? context.input() : createReadStream(source) }),
  });
  await showMessages(context, answer, false);
}

export function addArchiveCommands(image: ShoalCommand, context: Context): void {
  image
    .command('save')
    .description('Write images as a tar archive, for "image load"')
    .argument('<image...>')
    .option('-o, --output <string>', 'File for the archive (default: STDOUT)')
    .examples('shoal image save -o images.tar app:1 nginx')
    .action((names: string[], flags: { output?: string }) => save(context, names, flags.output));
  image
    .command('load')
    .description('Add the images of a tar archive to this node')
    .option('-i, --input <string>', 'File with the archive (default: STDIN)')
    .option('-q, --quiet', 'Do not show progress')
    .examples('shoal image load -i images.tar', 'docker save app:1 | shoal image load')
    .action((flags) => load(context, flags));
  image
    .command('import')
    .description('Make an image of the files in a tar archive')
    .argument('<file|URL|->')
    .argument('[repository[:tag]]')
    .listOption('-c, --change <list>', 'Give the image a setting, written as in a Dockerfile')
    .option('-m, --message <string>', 'Set the comment of the image')
    .option('--platform <string>', 'Set the platform of the image')
    .examples("shoal image import -c 'CMD /app' files.tar.gz app:1")
    .action((source: string, name: string | undefined, flags: ImportFlags) =>
      importFiles(context, source, name, flags),
    );
}
