/** Validates the settings of a followed stack, and says which programs they need. */

import { transportOf } from '#lib/git/remote';
import type { ProgramName } from '#lib/process/programs';
import { parseDurationMs } from '#lib/text/duration';
import type { GitSpec } from '#proto/gen/swarm';
import { invalid } from '../base/validate.ts';
import { gitLimits } from './limits.ts';

/** Leaves out what git would read as an option, a pattern or a range. */
const refPattern = /^(?!.*(\.\.|\/\/|\/$))[\p{L}\w][\p{L}\w./+#@-]*$/u;

function checkTexts(field: string, texts: readonly string[]): void {
  const { listEntries, nameChars } = gitLimits;
  if (texts.length > listEntries) throw invalid(field, `want at most ${listEntries}`);
  if (texts.some((text) => text.length > nameChars || /\p{C}/u.test(text))) {
    throw invalid(field, `want at most ${nameChars} printable characters`);
  }
}

function checkPaths(field: string, paths: readonly string[]): void {
  checkTexts(field, paths);
  const outside = paths.find((path) => /^(\/|-?$)/.test(path) || path.split('/').includes('..'));
  if (outside === undefined) return;
  throw invalid(field, `"${outside}" is not a path from the top of the repository`);
}

/** Throws `invalid_argument`. */
export function validateGitSpec(stack: string, spec: GitSpec): void {
  if (!/^[a-z\d][\w.-]{0,62}$/i.test(stack)) {
    throw invalid('Stack', 'want up to 63 letters, digits and _.-');
  }
  checkTexts('URL', [spec.url]);
  transportOf(spec.url);
  checkTexts('Ref', [spec.ref]);
  if (spec.ref !== '' && !refPattern.test(spec.ref)) {
    throw invalid('Ref', 'want the name of a branch or tag');
  }
  checkPaths('ComposeFiles', spec.composeFiles);
  checkPaths('EnvFiles', spec.envFiles);
  checkTexts('Profiles', spec.profiles);
  checkTexts('GitSecret', [spec.gitSecret]);
  checkTexts('DecryptSecret', [spec.decryptSecret]);
  checkTexts('RegistrySecret', [spec.registrySecret]);
  checkTexts('ImageWait', [spec.imageWait]);
  if (!hasValidWait(spec))
    throw invalid('ImageWait', 'want a duration from 0s to 24h, such as 45m');
}

function hasValidWait(spec: GitSpec): boolean {
  try {
    return imageWaitMsOf(spec) >= 0 && imageWaitMsOf(spec) <= gitLimits.imageWaitMsMax;
  } catch {
    return false;
  }
}

export function imageWaitMsOf({ imageWait }: GitSpec): number {
  return imageWait === '' ? gitLimits.imageWaitMs : parseDurationMs(imageWait);
}

export function secretNamesOf(spec: GitSpec | undefined): string[] {
  return spec ? [spec.gitSecret, spec.decryptSecret, spec.registrySecret].filter(Boolean) : [];
}

export function isFullRef(ref: string): boolean {
  return /^refs\/(heads|tags)\//.test(ref);
}

export function programsFor({ url, decryptSecret, build }: GitSpec): ProgramName[] {
  const names: ProgramName[] = ['git'];
  if (transportOf(url) === 'ssh') names.push('ssh');
  if (decryptSecret !== '') names.push('age', 'sops');
  if (build) names.push('buildah');
  return names;
}
