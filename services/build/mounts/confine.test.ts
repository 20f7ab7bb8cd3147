// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import fc from 'fast-check';
import { parsePlatform } from '#agent/containerd/registry/platform';
import { isShoalError } from '#lib/errors';
import { BuildContext } from '../context/context.ts';
import { parseDockerfile } from '../dockerfile/parse.ts';
import { planBuild } from '../dockerfile/plan.ts';
import { renderDockerfile } from '../dockerfile/render.ts';
import { confineMounts } from './confine.ts';

const { signal } = new AbortController();
let root = '';

/** The lines that buildah gets, with `HASH` for cache ids and without the mounts for cache keys. */
async function confine(text: string, triggers: readonly string[] = []): Promise<string[]> {
  const wanted = { args: new Map(), target: '', platform: undefined };
  const plan = planBuild(await parseDockerfile(text), wanted, parsePlatform('amd64'));
  const base = { triggers, env: ['HOME=/root'] };
  const images = new Map(plan.images.map((each) => [each, { ...base, id: each.reference }]));
  const input = { images, context: new BuildContext(root), unique: 'u', signal };
  const confined = await confineMounts(plan, input);
  return renderDockerfile(confined.plan, { ...confined, images, labels: new Map() })
    .text.replaceAll(/--mount=type=tmpfs,target=\/dev\/\S+ /g, '')
    .split('\n')
    .slice(1, -1);
}

const lastOf = async (steps: string): Promise<string> =>
  (await confine(`FROM base\n${steps}`)).at(-1) ?? '';

describe('mounts of RUN', () => {
  before(async () => {
    root = await mkdtemp(join(tmpdir(), 'shoal-mounts-'));
    for (const name of ['real', 'é']) await mkdir(join(root, name));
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
      'ARG T=/m,source=inside\nRUN --mount=target=$T x',
      'ARG F=mount=target=/m,source=inside\nRUN --$F x',
      'ARG S=no\nENV A=ins B="de"\nENV S ${A}i$B\nRUN --mount=source=$S,target=/m x',
    ];
    for (const steps of spellings) {
      assert.equal(await lastOf(steps), 'RUN --mount=type=bind,target=/m,ro,source=/real x', steps);
    }
  });

  test('a path in a stage or image, or a writable mount → the step mounts a copy', async () => {
    const mounts = [
      'from=first,source=l*',
      'from=tools,source=/bin',
      'from=first',
      'source=inside,rw',
      'source=accent',
    ];
    const run = `RUN ${mounts.map((mount) => `--mount=${mount}`).join(' ')} x`;
    const lines = await confine(`FROM base AS first\nFROM base\n${run}`);
    assert.deepEqual(lines.slice(1, -1), [
      ...['FROM scratch AS stage-2', 'COPY --from=stage-0 ["/l[*]","/source"]'],
      ...['FROM scratch AS stage-3', 'COPY --from=tools ["/bin","/source"]'],
      ...['FROM scratch AS stage-4', 'COPY ["/real","/source"]'],
      ...['FROM scratch AS stage-5', 'COPY ["/é","/source"]'],
      'FROM base AS stage-1',
    ]);
    assert.deepEqual(lines.at(-1)?.split(' --mount=type=bind,').slice(1), [
      'ro,from=stage-2,source=/source',
      'ro,from=stage-3,source=/source',
      'ro,from=stage-0,source=/',
      'rw,from=stage-4,source=/source',
      'ro,from=stage-5,source=/source x',
    ]);
  });

  test('a cache → its id is a hash, the same for the same name', async () => {
    const idOf = async (options: string): Promise<string | undefined> =>
      /,id=([0-9a-f]+) x$/.exec(await lastOf(`RUN --mount=type=cache,${options} x`))?.[1];
    assert.ok(await idOf('id=../../srv,target=/c'));
    assert.equal(await idOf('target=$HOME/c'), await idOf('id=/root/c,target=/d'));
    assert.notEqual(await idOf('target=/c'), await idOf('target=/c/link'));
  });

  test('what cannot be confined → refused with the line', async () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      ['RUN --mount=source=outside,target=/m x', /line 2: cannot mount outside: it is not in/],
      ['RUN --mount=type,source=outside x', /the type must be one of/],
      ['RUN --mount=source=out\\side x', /cannot contain \$, quotes or backslashes/],
      ['ARG F="a --mount=source=outside"\nRUN --$F x', /line 3: .*want a flag/],
      ['ARG F=from=other\nRUN --mount=$F x', /write from=NAME in the mount itself/],
    ];
    for (const [steps, message] of cases) await assert.rejects(lastOf(steps), message);
  });

  test('ONBUILD in the base → its mounts are refused unless they are safe as written', async () => {
    const inImage = (flags: string) => confine('FROM base', [`RUN ${flags} x`]);
    const inStage = (flags: string) => confine(`FROM b AS a\nONBUILD RUN ${flags} x\nFROM a`);
    const unsafe = ['bind,source=inside', 'bind,rw', 'bind,source=$S', 'cache,id=../a', 'cache'];
    for (const build of [inImage, inStage]) {
      await build('--mount=type=bind,source=real,target=/m --mount=type=cache,id=a,target=/c');
      for (const mount of unsafe) await assert.rejects(build(`--mount=type=${mount}`), /ONBUILD/);
    }
    await assert.rejects(confine('FROM base', ['USER a\nRUN --mount=type=bind,rw x']), /ONBUILD/);
  });

  test('any options → buildah gets only paths without links, and nothing to expand', async () => {
    const names = fc.constantFrom('source=', 'src=', 'target=', 'id=', 'type=', '', '$V', '"');
    const values = fc.constantFrom(
      'inside',
      'outside',
      '../..',
      'cache',
      'rw',
      'nosuid',
      '$V',
      "'",
    );
    const options = fc.array(fc.tuple(names, values), { maxLength: 5 });
    const property = fc.asyncProperty(options, options, async (written, hidden) => {
      const [flag, value] = [written, hidden].map((all) => all.map((o) => o.join('')).join());
      const line = await lastOf(`ENV V=${value}\nRUN --mount=${flag} x`).catch((error) => {
        assert.ok(isShoalError(error, 'invalid_argument'), error);
      });
      if (line === undefined) return;
      assert.doesNotMatch(line, /[$'\\]|[=,]src=/);
      const mount = line.split(' ')[1] ?? '';
      const safe = /,(ro,source=\/(real)?|from=stage-\d+,source=\/source|id=[0-9a-f]{32})$/;
      if (!mount.includes('"')) assert.match(mount, safe);
      assert.equal(line.match(/,(source|id)=/g)?.length, 1, line);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
