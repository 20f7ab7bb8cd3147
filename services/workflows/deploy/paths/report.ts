/** Says what becomes of each carried path, and which cannot travel or lose an edit. Pure. */

import { sha256Hex } from '#lib/sha256';
import { counted, humanSize } from '#lib/text/human';
import { shellWord } from '#lib/text/shell-quote';
import { archiveBytesMax, hasFiles } from '#model/files/archive';
import type { Finding } from '../plan/types.ts';
import { keptEditAdvice } from './edits.ts';
import type { Copy } from './inspect.ts';
import { pathText } from './names.ts';
import { copiesOf, hasData, type Outcome, unfitMount } from './outcome.ts';
import { homeMountsOf } from './rewrite.ts';
import type { CarriedPath } from './types.ts';
import { mountsWithoutContent } from './without-content.ts';

/** The dry run of a deployment holds all archives at once, and has room for twice as much. */
export const stackBytesMax = 2 * archiveBytesMax;

/** The copies that are known not to have taken the archive. */
function copiesWithout({ archives, copies, volumeName }: Outcome, key: string): Copy[] {
  const digest = sha256Hex(archives.get(key)?.bytes ?? '');
  return copies.filter(
    ({ name, state }) => name === volumeName(key) && state && state.Taken !== digest,
  );
}

/** Undefined if the archive has no files. */
function contentText({ layout, archives }: Outcome, key: string): string | undefined {
  const files = layout.archives.get(key)?.entries.filter(({ kind }) => kind !== 'folder') ?? [];
  const bytes = files.reduce((sum, { data }) => sum + data.length, 0);
  const isEmpty = files.length === 0 || !archives.has(key);
  return isEmpty ? undefined : `${counted(files.length, 'file')}, ${humanSize(bytes)}`;
}

function fateOf(outcome: Outcome, path: CarriedPath): string {
  const { home, source } = path;
  const content = contentText(outcome, home.key);
  if (home.kind === 'archive') {
    const isUnasked = path.mounts.some(({ isReadOnly }) => !isReadOnly);
    const advice = isUnasked ? '; mount it with rw if a service changes it or its owner' : '';
    return `read-only on every node (${content ?? 'no files'})${advice}`;
  }
  const volume = `${home.subpath === '' ? '' : 'in '}volume ${outcome.volumeName(home.key)}`;
  const unfit = outcome.layout.unfit.get(source);
  if (unfit !== undefined)
    return `${volume}, which keeps its data and takes no edits; your copy ${unfit}`;
  const silent = copiesOf(outcome, path).find(({ state }) => state === undefined);
  if (silent !== undefined && content !== undefined) {
    return `${volume}, which may not take your edits: ${silent.hostname} has not said whether it has data`;
  }
  const lacking = copiesWithout(outcome, home.key).filter(({ state }) => state?.Written);
  if (lacking.length > 0 && content !== undefined) {
    const nodes = lacking.map(({ hostname }) => hostname).join(', ');
    return `${volume}, which keeps its data and lacks your edits on ${nodes}`;
  }
  if (hasData(outcome, path)) {
    return `${volume}, which keeps its data${content ? ', has got your files, and takes no more edits' : ''}`;
  }
  if (content !== undefined) {
    return `${volume}, which gets your files and edits until a service writes to it (${content})`;
  }
  if (outcome.archiveKeys.includes(home.key) && outcome.archives.has(home.key))
    return `${volume}, which is empty, as your folder is`;
  const hasTaken = copiesOf(outcome, path).some(({ state }) => state?.Taken);
  return `${volume}, which ${hasTaken ? 'keeps the files of earlier deployments' : 'starts empty'}`;
}

export function pathLines(outcome: Outcome): string[] {
  return outcome.layout.paths.map(
    (path) => `Path ${pathText(outcome.directory, path.source)}: ${fateOf(outcome, path)}`,
  );
}

function refusal(outcome: Outcome, path: CarriedPath, problem: string, Remedy: string): Finding[] {
  return path.mounts
    .slice(0, 1)
    .map((mount) => ({ ...unfitMount(outcome, mount, problem, Remedy), Refuses: true }));
}

function unfitPaths(outcome: Outcome): Finding[] {
  return outcome.layout.paths.flatMap((path): Finding[] => {
    const reason = outcome.layout.unfit.get(path.source);
    if (reason === undefined || path.home.kind !== 'volume') return [];
    const { key, subpath } = path.home;
    const given = pathText(outcome.directory, path.source);
    const folder = subpath === '' ? given : given.slice(0, -subpath.length - 1) || '.';
    const copy = `tar -C ${shellWord(folder)} -c ${shellWord(subpath || '.')}`;
    const places = copiesOf(outcome, path).map(({ hostname }) => `${shellWord(hostname)} --force`);
    const restore = (places.length > 0 ? places : ['NODE'])
      .map((place) => `${copy} | shoal volume restore --node ${place} ${outcome.volumeName(key)}`)
      .join(' && ');
    // Inside another volume, a path that was an archive has left only an empty mount point.
    if (hasData(outcome, path) && (path.kind !== 'missing' || subpath === '')) {
      if (!outcome.editedKeys.includes(key)) return [];
      const Name = outcome.volumeName(key);
      const Text = `${given} has changed, and no deployment brings that to volume ${Name}, because the path ${reason}`;
      const Remedy = `If the volume should have your copy in place of its own files, scale its services to 0, or remove global ones, and run "${restore}". Then deploy without --strict, and accept this warning once`;
      return [{ Kind: 'edit-kept', Harm: 'none', Name, Text, Remedy }];
    }
    const Remedy =
      path.kind === 'missing'
        ? 'Put it back, create an empty folder there, or remove the mount'
        : `Build it into the image, or copy it in and deploy again: ${restore}`;
    return refusal(outcome, path, reason, Remedy);
  });
}

/** Blames the largest of the archives, if they are too large together. */
function excess(outcome: Outcome, keys: Iterable<string>, max: number, whose: string): Finding[] {
  const sizeOf = (key: string): number => outcome.archives.get(key)?.bytes.length ?? 0;
  const all = [...new Set(keys)].sort((a, b) => sizeOf(b) - sizeOf(a));
  const bytes = all.reduce((sum, key) => sum + sizeOf(key), 0);
  const largest = outcome.layout.paths.find(({ home }) => home.key === all[0]);
  if (bytes <= max || largest === undefined) return [];
  const problem = `brings the files of ${whose} to ${humanSize(bytes)}, and ${humanSize(max)} can travel`;
  const Remedy =
    'Build it into the image, or mount a named volume and fill that with "shoal volume restore"';
  return refusal(outcome, largest, problem, Remedy);
}

export function oversized(outcome: Outcome): Finding[] {
  const ofServices = Object.entries(outcome.project.services).flatMap(([name, service]) => {
    const keys = homeMountsOf(name, service, outcome.layout).map(({ home }) => home.key);
    return excess(outcome, keys, archiveBytesMax, `service ${name}`);
  });
  if (ofServices.length > 0) return ofServices;
  return excess(outcome, outcome.archives.keys(), stackBytesMax, 'the stack');
}

export function changingVolumes(outcome: Outcome): string[] {
  return [...outcome.archives.keys()]
    .flatMap((key) => copiesWithout(outcome, key))
    .flatMap(({ name, state }) => (state?.Written ? [] : name));
}

/** An edit is questioned once: afterwards, the volume remembers that it has declined it. */
function keptEdits(outcome: Outcome): Finding[] {
  return [...outcome.archives].flatMap(([key, { path: Name, bytes }]): Finding[] => {
    if (!hasFiles(outcome.layout.archives.get(key)?.entries ?? [])) return [];
    const digest = sha256Hex(bytes);
    const [volume, ...others] = copiesWithout(outcome, key).filter(
      ({ state }) => state?.Written && state.Declined !== digest,
    );
    if (volume === undefined) return [];
    const nodes = [volume, ...others].map(({ hostname }) => hostname).join(', ');
    const Text = `the files in ${Name} do not reach volume ${volume.name}, which has data of its own on ${nodes}`;
    return [
      {
        Kind: 'edit-kept',
        Harm: 'none',
        Name: volume.name,
        Text,
        Remedy: keptEditAdvice(key.startsWith('file.')),
      },
    ];
  });
}

export function pathFindings(outcome: Outcome): Finding[] {
  return [unfitPaths, mountsWithoutContent, oversized, keptEdits].flatMap((find) => find(outcome));
}
