/** Reads what a job is to do with its result: `--tag`, `--load`, `--output`. */
import { ShoalError } from '#lib/errors';
import type { Exporter, SolveRequest } from '#proto/gen/buildkit/control';
import { isTrue, type Options, type ValueReaders } from './option-values.ts';
import { needsBuildKit } from './refusal.ts';

export type Output =
  /** `names` are full names. */
  | { readonly kind: 'image'; readonly names: readonly string[]; readonly pushes: boolean }
  /** The client tells its outputs apart by their position. */
  | { readonly kind: 'directory' | 'archive'; readonly index: number };

export interface Outputs {
  readonly outputs: readonly Output[];
  readonly warnings: readonly string[];
}

/** Options that are obeyed or cannot matter. */
const quietOptions: Readonly<Record<Output['kind'], readonly string[]>> = {
  image: [
    ...['name', 'push', 'load', 'context', 'unpack'],
    ...['prefer-image-digest', 'buildinfo-attrs'],
  ],
  directory: ['dest', 'platform-split', 'mode'],
  archive: ['dest', 'platform-split'],
};

function outputOf({ type, options }: Exporter, index: number, readers: ValueReaders): Output {
  if (isTrue(options['rewrite-timestamp'])) throw needsBuildKit('rewrite-timestamp in --output');
  if (isTrue(options['platform-split'])) throw needsBuildKit('platform-split in --output');
  if (options.mode === 'delete') throw needsBuildKit('mode=delete in --output');
  if (type === 'local') return { kind: 'directory', index };
  if (type === 'tar') return { kind: 'archive', index };
  if (type !== 'moby') throw needsBuildKit(`--output type=${type}`);
  const names = (options.name ?? '').split(',').filter(Boolean).map(readers.tagOf);
  if (isTrue(options['push-by-digest'])) throw needsBuildKit('push-by-digest in --output');
  const pushes = options.push === '' || isTrue(options.push);
  if (pushes && names.length === 0) {
    throw new ShoalError('invalid_argument', 'cannot push an image without a name: give --tag');
  }
  return { kind: 'image', names: [...new Set(names)], pushes };
}

function warningsOf(options: Options, { kind }: Output): readonly string[] {
  return Object.keys(options)
    .filter((key) => !quietOptions[kind].includes(key))
    .map((key) =>
      key.startsWith('annotation')
        ? "the node's images have no annotations, so --annotation has no effect"
        : `the option ${key} of --output has no effect with the node's builder`,
    );
}

function refuseUnsupported(request: SolveRequest): void {
  if (request.definition?.operations.length) throw needsBuildKit('builds from LLB');
  if (request.sourcePolicy?.rules.length) throw needsBuildKit('source policies');
  if (request.proxiesNetwork) throw needsBuildKit('a proxy for the network of the steps');
  if (request.hasSessionExporter) throw needsBuildKit('outputs that the client chooses later');
  // An inline cache is a hint for other builders, and no part of what runs.
  const cache = request.cache?.exports.find(({ type }) => type !== 'inline');
  if (cache !== undefined) throw needsBuildKit(`--cache-to type=${cache.type}`);
}

/** Also refuses what else the request asks for beyond a build. Errors: unimplemented, invalid_argument. */
export function readOutputs(request: SolveRequest, readers: ValueReaders): Outputs {
  refuseUnsupported(request);
  const { exporters, exporter: type, exporterOptions: options } = request;
  const all = exporters.length > 0 || type === '' ? exporters : [{ type, options }];
  const outputs = all.map((exporter, index) => outputOf(exporter, index, readers));
  const warnings = outputs.flatMap((output, index) =>
    warningsOf(all[index]?.options ?? {}, output),
  );
  return { outputs, warnings: [...new Set(warnings)] };
}
