// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { linesIn, type Recording, record } from '../dockerfile/testing/plans.ts';

let root = '';

function confine(steps: string): Promise<Recording> {
  return record(`FROM base\n${steps}`, { directory: root, base: { Env: ['HOME=/root'] } });
}

/** The last line that buildah gets, without the targets of its mounts. */
async function lastOf(steps: string): Promise<string> {
  return (linesIn(await confine(steps)).at(-1) ?? '').replaceAll(/,target=\/dev\/[\w./-]+/g, '');
}

describe('mounts of RUN', () => {
  before(async () => {
    root = await mkdtemp(join(tmpdir(), 'shoal-mounts-'));
    for (const name of ['real', 'é', '[id]']) await mkdir(join(root, name));
    const links = { inside: '/real', up: '../../real', outside: tmpdir(), accent: 'é' };
    for (const [name, target] of Object.entries(links)) await symlink(target, join(root, name));
  });
  after(() => rm(root, { recursive: true, force: true }));

  test('a link in the context, however it is spelled → resolved inside the context', async () => {
    const spellings = [
      'RUN --mount=source=inside,target=/m x',
      'run --mount=type=bind,src=/../up,dst=/m,readonly x',
      'RUN --mo"u"nt=sou\'r\'ce=inside,target=/m x',
      'RUN \\\n# comment\n --mount=source=ins\\\nide,target=/m x',
      'ARG S=no\nENV A=ins B="de"\nENV S ${A}i$B\nRUN --mount=source=$S,target=/m x',
      'FROM base AS a\nONBUILD RUN --mount=source=inside,target=/m x\nFROM a',
    ];
    for (const steps of spellings) {
      const wanted = 'RUN --mount=type=bind,from=files,source=/#/real,ro ["/#"]';
      assert.equal(await lastOf(steps), wanted, steps);
    }
  });

  test('a path in an image, or a writable mount → the step mounts a copy', async () => {
    const mounts = ['from=tools,source=l', 'from=tools', 'source=inside,rw', 'source=accent'];
    const run = `RUN ${mounts.map((mount) => `--mount=${mount},target=/m`).join(' ')} x`;
    assert.deepEqual(linesIn(await confine(run)).slice(0, -1), [
      ...['FROM scratch AS helper-0', 'COPY --from=tools ["/l","/source"]'],
      ...['FROM scratch AS helper-2', 'COPY --from=files ["/#/real","/source"]'],
      ...['FROM scratch AS helper-4', 'COPY --from=files ["/#/é","/source"]'],
      'FROM base',
    ]);
    assert.deepEqual((await lastOf(run)).split(' --mount=type=bind,').slice(1), [
      'from=helper-0,source=/source,ro',
      'from=tools,source=/,ro',
      'from=helper-2,source=/source,rw',
      'from=helper-4,source=/source,ro ["/#"]',
    ]);
  });

  test('a source with the characters of a pattern → is copied under another name', async () => {
    const lines = linesIn(await confine('RUN --mount=from=tools,source=[id],target=/m x'));
    assert.equal(lines[1], 'COPY --from=files ["/#","/source"]');
  });

  test('a relative target → below the working directory, and only the runtime knows it', async () => {
    const recording = await confine('WORKDIR /w\nRUN --mount=source=real,target="a b/../c d" x');
    assert.match(recording.processes.join(), /^"destination":"\/w\/c d"$/m);
    assert.doesNotMatch(linesIn(recording).join(), /c d/);
  });

  test('a cache → its id is a hash, the same for the same name', async () => {
    const idOf = async (options: string): Promise<string | undefined> => {
      const { calls } = await confine(`RUN --mount=type=cache,${options} x`);
      return /,id=([0-9a-f]+),/.exec(calls[0]?.text ?? '')?.[1];
    };
    assert.ok(await idOf('id=../../srv,target=/c'));
    assert.equal(await idOf('target=$HOME/c/'), await idOf('id=/root/c,target=/d'));
    assert.notEqual(await idOf('target=/c'), await idOf('target=/c/link'));
  });

  test('wrong options, or a source outside → refused with the line', async () => {
    const cases = {
      'source=outside,target=/m': 'cannot mount /outside: it is not in the build context',
      'type=volume,target=/m': 'the type of a mount must be one of',
      'type=bind,size=1,target=/m': 'a bind mount has no option size',
      'type=cache': 'needs a target',
      'target=.': 'cannot be /',
      'type=cache,target=/m,mode=9': 'want an octal number',
      'type=secret,env=S': 'needs one name',
      $F: 'want NAME=VALUE',
    };
    for (const [options, message] of Object.entries(cases)) {
      await assert.rejects(lastOf(`RUN --mount=${options} x`), new RegExp(`line 2: .*${message}`));
    }
  });

  test('any options → buildah gets only paths without links, and nothing to expand', async () => {
    const names = fc.constantFrom('source=', 'src=', 'target=', 'id=', 'type=', 'rw=');
    const values = fc.constantFrom('inside', 'outside', '../..', 'cache', 'true', '$V', "'", '');
    const options = fc.array(fc.tuple(names, values), { maxLength: 3 });
    const property = fc.property(options, options, async (written, hidden) => {
      const [flag, value] = [written, hidden].map((all) => all.map((o) => o.join('')).join());
      const line = await lastOf(`ENV V=${value}\nRUN --mount=dst=/m,${flag} x`).catch((error) => {
        assert.ok(isShoalError(error) && error.details.line !== undefined, error);
      });
      if (line === undefined) return;
      const bind = /type=bind,(from=files,source=\/#\/(real)?,ro|from=helper-0,source=\/source,rw)/;
      const cache = /type=cache,id=#,sharing=shared/;
      assert.match(line, new RegExp(`^RUN --mount=(${bind.source}|${cache.source}) \\["/#"\\]$`));
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
