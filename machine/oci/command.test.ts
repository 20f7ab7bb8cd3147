import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withCode } from '../runtime/testing/runtime-suite.ts';
import {
  mergeCommandLine,
  mergeEnvironment,
  mergeStopSignal,
  mergeWorkingDirectory,
} from './command.ts';
import { plainImage, plainRequest } from './testing/inputs.ts';

describe('command line: merged as in Docker', () => {
  const image = { ...plainImage, entrypoint: ['/e', '-x'], cmd: ['c'] };
  const cases: [string, readonly string[], readonly string[], readonly string[]][] = [
    ['neither given → entrypoint and cmd of the image', [], [], ['/e', '-x', 'c']],
    ['args → replace the cmd', [], ['a', 'b'], ['/e', '-x', 'a', 'b']],
    ['command → replaces the entrypoint and drops the cmd', ['/n'], [], ['/n']],
    ['both → image ignored', ['/n'], ['a'], ['/n', 'a']],
    ['one empty word → only the args', [''], ['a', 'b'], ['a', 'b']],
  ];
  for (const [title, command, args, expected] of cases) {
    it(title, () => {
      assert.deepEqual(mergeCommandLine(plainRequest({ command, args }), image), expected);
    });
  }
  it('neither in request nor image → invalid_argument', () => {
    const empty = { ...plainImage, cmd: [] };
    assert.throws(() => mergeCommandLine(plainRequest(), empty), withCode('invalid_argument'));
  });
  it('one empty word and no args → refused, because the cmd of the image is dropped', () => {
    assert.throws(() => mergeCommandLine(plainRequest({ command: [''] }), image), /give a command/);
  });
});

it('environment: request, image and defaults → in this precedence; a bare name unsets', () => {
  const request = plainRequest({ env: ['A=mine', 'PATH', 'N=', '=x'], hostname: 'h', tty: true });
  const expected = ['HOSTNAME=h', 'TERM=xterm', 'A=mine', 'N='];
  assert.deepEqual(mergeEnvironment(request, plainImage), expected);
});

it('environment: image without PATH → the default PATH', () => {
  const [path] = mergeEnvironment(plainRequest(), { ...plainImage, env: [] });
  assert.match(path ?? '', /^PATH=.*:\/bin$/);
});

it('working directory: request, image, / → in this precedence, always absolute', () => {
  const image = { ...plainImage, workingDirectory: 'srv' };
  assert.equal(mergeWorkingDirectory(plainRequest({ workingDirectory: '/w' }), image), '/w');
  assert.equal(mergeWorkingDirectory(plainRequest(), image), '/srv');
  assert.equal(mergeWorkingDirectory(plainRequest(), plainImage), '/');
});

it('stop signal: request, image, SIGTERM → in this precedence', () => {
  const image = { ...plainImage, stopSignal: 'SIGQUIT' };
  assert.equal(mergeStopSignal('SIGUSR1', image), 'SIGUSR1');
  assert.equal(mergeStopSignal('', image), 'SIGQUIT');
  assert.equal(mergeStopSignal('', plainImage), 'SIGTERM');
});
