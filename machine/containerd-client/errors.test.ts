import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runtimeReason } from './errors.ts';

test("runtime error: crun cannot start a command → the words that Docker's client knows", () => {
  const cases = [
    [
      'executable file `a` not found in $PATH: No such file or directory: unknown',
      'exec: "a": executable file not found in $PATH',
    ],
    [
      'the path `/etc` is not a regular file: Operation not permitted: unknown',
      'the path `/etc` is not a regular file: permission denied',
    ],
    ['setrlimit: Operation not permitted', 'setrlimit: Operation not permitted'],
  ];
  for (const [sent, shown] of cases) assert.equal(runtimeReason(new Error(sent)), shown);
});
