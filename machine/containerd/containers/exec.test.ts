import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, normalize } from 'node:path';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { createContainer } from '#proto/gen/containerd/containers';
import { jsonAny, typeUrls } from '../../containerd-client/values.ts';
import { instantClock } from '../../runtime/testing/defaults.ts';
import { withCode } from '../../runtime/testing/runtime-suite.ts';
import type { OomScoreDeps } from '../processes/oom-score.ts';
import type { ContainersDeps } from './deps.ts';
import { ExecRunner } from './exec.ts';

const never = new Promise<never>(() => undefined);
const late = async (): Promise<never> => {
  throw new ShoalError('deadline_exceeded', 'no answer');
};

/** Runs a command in a container. `answers` replaces responses of containerd. */
async function exec(answers: Record<string, () => Promise<unknown>>): Promise<unknown> {
  const execFolder = await mkdtemp(join(tmpdir(), 'shoal-exec-'));
  const spec = jsonAny(typeUrls.spec, '{"process":{"env":[],"rlimits":[]},"linux":{}}');
  const done = async (): Promise<object> => ({});
  const clients = {
    containers: { get: async () => ({ container: createContainer({ id: 'c', spec }) }) },
    tasks: {
      exec: done,
      start: done,
      kill: done,
      deleteProcess: done,
      wait: () => never,
      ...answers,
    },
  };
  const common = { clock: instantClock, random: seededRandom(1), logger: nullLogger };
  const parts = { connection: { clients }, records: { observe: async () => undefined } };
  const deps = { ...common, ...parts } as unknown as ContainersDeps & OomScoreDeps;
  try {
    return await new ExecRunner(execFolder, deps).exec('c', ['check'], 1_000);
  } finally {
    await rm(execFolder, { recursive: true });
  }
}

test('exec: stdout and stderr → the same file under different paths', async () => {
  const paths: string[] = [];
  const answers = {
    exec: async ({ stdout, stderr }: Record<'stdout' | 'stderr', string>) => {
      paths.push(stdout, stderr);
      return {};
    },
    wait: async () => ({ exitStatus: 0 }),
  };
  await exec(answers as unknown as Record<string, () => Promise<unknown>>);
  const [stdout = '', stderr = ''] = paths;
  assert.notEqual(stdout, stderr);
  assert.equal(normalize(stdout), normalize(stderr));
});

test('exec: containerd does not answer → deadline_exceeded', () =>
  assert.rejects(exec({ exec: late }), withCode('deadline_exceeded')));

test('exec: the process cannot be started or killed → failed_precondition', async () => {
  await assert.rejects(exec({ start: late }), withCode('failed_precondition'));
  await assert.rejects(exec({}), withCode('failed_precondition'));
});
