/** Does the leader's work with repositories, in processes without root. */

import { mkdir } from 'node:fs/promises';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';
import { ShoalError } from '#lib/errors';
import { adviceFor, type Remote, transportOf } from '#lib/git/remote';
import { installAdvice } from '#lib/process/install';
import { isProgramName, programAt } from '#lib/process/programs';
import type { ProgramResult } from '#lib/process/run';
import { missingPrograms } from '#lib/program-finder';
import { type ProxySettings, proxyFor } from '#machine/images/registry-client/transport/proxy';
import type { GitRun, GitRunner } from '#manager/sources/git/follower';
import { complaintOf, gitCommand } from '#model/git/command';
import { gitLimits } from '#model/git/limits';
import { type GitOutcome, sandbox } from '#model/git/order';
import { isFullRef } from '#model/git/spec';
import type { ApiServer } from '#services/daemon/api/api';
import { runInSandbox, withoutRoot } from './sandbox.ts';
import { gitFiles } from './settings.ts';

export interface SystemGitOptions {
  /** For sockets. Only root can enter it. */
  readonly directory: string;
  readonly searchPath: string;
  readonly codeCache?: string | undefined;
  readonly proxies: ProxySettings;
}

export type SystemGitDeps = Pick<ApiServer, 'serveDelegate'>;

/** As a shell reports them: Node.js aborts when its heap is full, and the kernel kills. */
const outOfMemoryCodes = [128 + constants.signals.SIGABRT, 128 + constants.signals.SIGKILL];

/** The arguments of Node.js for the program beside the daemon's own bundle or sources. */
function deployProgram(): string[] {
  const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
  if (!import.meta.url.endsWith('.ts')) return [pathOf('../git-deploy/main.js')];
  return ['--conditions=source', pathOf('../../workflows/git-deploy/main.ts')];
}

/** A server may quote the token in its refusal. */
function masked(text: string, { token }: Remote): string {
  return token === '' ? text : text.replaceAll(token, '***');
}

function outcomeOf({ code, isLate, stdout, stderr }: ProgramResult): GitOutcome {
  if (code === 0 && stdout !== '') return JSON.parse(stdout);
  if (isLate) {
    const error = `it was stopped after ${gitLimits.runMs / 60_000} minutes, and is not rolled back`;
    return { result: 'failed', error };
  }
  if (outOfMemoryCodes.includes(code ?? 0)) {
    return { result: 'failed', error: 'its deployment has run out of memory' };
  }
  return { result: 'postponed', error: `the deployment has ended early: ${complaintOf(stderr)}` };
}

/** The full names of a ref, the preferred one first. `^{}` is the commit of an annotated tag. */
function namesOf(ref: string): string[] {
  if (ref === '') return ['HEAD'];
  if (isFullRef(ref)) return [`${ref}^{}`, ref];
  return [`refs/heads/${ref}`, `refs/tags/${ref}^{}`, `refs/tags/${ref}`];
}

export class SystemGit implements GitRunner {
  readonly #options: SystemGitOptions;
  readonly #deps: SystemGitDeps;
  #sockets = 0;

  constructor(options: SystemGitOptions, deps: SystemGitDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  missingOf(programs: readonly string[]): Promise<string[]> {
    return missingPrograms(programs.filter(isProgramName), this.#options.searchPath);
  }

  async look(remote: Remote, ref: string, signal: AbortSignal): Promise<string> {
    const unavailable = (why: string): ShoalError =>
      new ShoalError('unavailable', `cannot read ${remote.url}: ${why}`);
    if ((await this.missingOf(['git'])).length > 0) {
      throw unavailable(
        `the leader lacks git: ${installAdvice('git')} there, and install it on all managers`,
      );
    }
    const names = namesOf(ref);
    const kinds = ref ? ['--heads', '--tags'] : [];
    const { code, isLate, stdout, stderr } = await runInSandbox(
      [...withoutRoot, ...gitCommand('ls-remote', ...kinds, '--', remote.url, ...names)],
      { ...this.#options, files: this.#filesFor(remote), deadlineMs: gitLimits.lookMs, signal },
    );
    if (isLate) throw unavailable(`no answer within ${gitLimits.lookMs / 1000} s`);
    if (code !== 0)
      throw unavailable(`${masked(complaintOf(stderr), remote)} (${adviceFor(remote)})`);
    const rows = [...stdout.matchAll(/^([\da-f]{40,64})\t(.+)$/gm)];
    const [commit] = names.flatMap((name) => rows.find((row) => row[2] === name)?.[1] ?? []);
    if (commit !== undefined) return commit;
    const advice = /^[\da-f]{7,64}$/.test(ref) ? ': to follow one commit, give it a tag' : '';
    const lack = ref ? `branch or tag ${ref}${advice}` : 'default branch: give --ref';
    throw new ShoalError('not_found', `cannot read ${remote.url}: it has no ${lack}`);
  }

  async deploy({ order, remote, user, actor }: GitRun, signal: AbortSignal): Promise<GitOutcome> {
    const { directory, searchPath, codeCache } = this.#options;
    const socket = `${directory}/${this.#sockets++}.sock`;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const server = await this.#deps.serveDelegate({
      socket,
      groupId: sandbox.userId,
      user,
      actor,
      signal,
    });
    try {
      const heap = `--max-old-space-size=${gitLimits.processMiB}`;
      const result = await runInSandbox(
        [programAt('node', process.execPath), heap, ...deployProgram()],
        {
          ...{ socket, searchPath, codeCache, signal, deadlineMs: gitLimits.runMs },
          files: this.#filesFor(remote),
          input: JSON.stringify(order),
        },
      );
      const { error = '', ...outcome } = outcomeOf(result);
      return { ...outcome, error: masked(error, remote) };
    } finally {
      await server.stop();
    }
  }

  #filesFor(remote: Remote): Record<string, string> {
    const isHttps = transportOf(remote.url) === 'https';
    return gitFiles(remote, isHttps ? proxyFor(new URL(remote.url), this.#options.proxies) : '');
  }
}
