/** Gives the result of a build to the node as an image, or to the client as files. */

import { parseReference } from '../../images/registry-client/reference.ts';
import type { ImageTransfers } from '../../images/transfer/transfers.ts';
import type { BuiltImage } from '../types.ts';
import type { Options } from './option-values.ts';
import type { Output } from './outputs.ts';
import type { Progress } from './progress.ts';
import { sendArchive, sendDirectory } from './send-files.ts';
import type { Session } from './session.ts';

export interface ExportDeps {
  /** Called when the node has the image under these full names. */
  onImage(id: string, names: readonly string[]): void;
  readonly push: ImageTransfers['push'];
}

export interface ExportParts {
  readonly image: BuiltImage;
  readonly session: Session;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** Returns the digest of the manifest. */
async function push(
  name: string,
  { session, progress, signal }: ExportParts,
  deps: ExportDeps,
): Promise<string> {
  progress.begin(`pushing ${name}`);
  const auth = await session.login(parseReference(name).domain, signal);
  const { digest } = await deps.push(name, auth, signal, (layer) => progress.showLayer(layer));
  progress.transfer(`pushing manifest for ${name}@${digest}`, {}, true);
  return digest;
}

async function exportImage(
  { names, pushes }: Extract<Output, { kind: 'image' }>,
  parts: ExportParts,
  deps: ExportDeps,
): Promise<Options> {
  const { image, progress, signal } = parts;
  progress.begin('exporting to image');
  await image.keep(names, signal);
  progress.transfer(`writing image ${image.id}`, {}, true);
  for (const name of names) progress.transfer(`naming to ${name}`, {}, true);
  deps.onImage(image.id, names);
  let digest = image.id;
  for (const name of pushes ? names : []) digest = await push(name, parts, deps);
  return {
    'containerimage.digest': digest,
    'containerimage.config.digest': image.id,
    ...(names.length === 0 ? {} : { 'image.name': names.join(',') }),
  };
}

async function exportFiles(
  { kind, index }: Exclude<Output, { kind: 'image' }>,
  { image, session, progress, signal }: ExportParts,
): Promise<void> {
  progress.begin(`exporting to client ${kind}`);
  let current = 0;
  const onSent = (bytes: number): void => {
    current += bytes;
    progress.transfer('copying files', { current }, false);
  };
  const send = kind === 'directory' ? sendDirectory : sendArchive;
  await image.withFiles((directory) => send({ session, index, directory, signal, onSent }), signal);
}

/** Returns the content of `--metadata-file`. */
export async function exportResult(
  outputs: readonly Output[],
  parts: ExportParts,
  deps: ExportDeps,
): Promise<Options> {
  let metadata: Options = {};
  for (const output of outputs) {
    if (output.kind === 'image') metadata = await exportImage(output, parts, deps);
    else await exportFiles(output, parts);
    parts.progress.complete();
  }
  return metadata;
}
