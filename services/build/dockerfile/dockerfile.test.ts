// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import fc from 'fast-check';
import { parsePlatform } from '#agent/containerd/registry/platform';
import type { BuildRequest } from '../types.ts';
import { hasHereDocument, instructionsBytesMax, parseDockerfile } from './parse.ts';
import { type Plan, planBuild } from './plan.ts';
import { type Rendered, renderDockerfile } from './render.ts';

async function planOf(text: string, wanted: Partial<BuildRequest> = {}): Promise<Plan> {
  const request = { args: new Map(), target: '', platform: undefined, ...wanted };
  return planBuild(await parseDockerfile(text), request, parsePlatform('amd64'));
}

async function render(text: string, wanted: Partial<BuildRequest> = {}): Promise<Rendered> {
  const plan = await planOf(text, wanted);
  return renderDockerfile(plan, {
    images: new Map(
      plan.images.map((each) => [each, { id: `<${each.reference}>`, triggers: [], env: [] }]),
    ),
    labels: wanted.labels ?? new Map(),
    mountKeys: new Map(),
    copiedSources: new Map(),
  });
}

describe('Dockerfile', () => {
  test('stages → unused ones are left out, and images are named by id', async () => {
    const lines = [
      ...['FROM unused', 'from go as Build', 'RUN --mount=from=tools,target=/t \\', '  make'],
      ...['FROM scratch AS last', 'COPY --link --from=BUILD /a /', 'COPY --from=1 /b /', 'FROM x'],
    ];
    const { text, steps } = await render(lines.join('\r\n'), { target: 'last' });
    assert.deepEqual(text.split('\n').slice(1, -1), [
      ...['FROM <go> AS stage-1', 'RUN --mount=from=<tools>,target=/t \\', '  make'],
      ...['FROM scratch AS stage-2', 'COPY  --from=stage-1 /a /', 'COPY --from=stage-1 /b /'],
    ]);
    assert.equal(steps[3]?.title, 'COPY --link --from=BUILD /a /');
  });

  test('arguments in FROM → defaults, the client’s values and platforms apply', async () => {
    const { images } = await planOf(
      'ARG A=a\nARG B="${A}b"\nARG C\nFROM --platform=$BUILDPLATFORM $B${C:+no}$D:${C:-${TARGETARCH}}',
      { args: new Map(Object.entries({ A: 'x', D: 'no' })), platform: parsePlatform('arm64') },
    );
    assert.deepEqual(images, [
      { kind: 'image', reference: 'xb:arm64', platform: parsePlatform('amd64') },
    ]);
  });

  test('a step that uses an argument → its text is equal exactly if the value is', async () => {
    const steps = fc.constantFrom('ENV E="$V"', 'WORKDIR /${W}', 'COPY ["a", "/$V/"]');
    const values = fc.constantFrom('', '1', '2', "1'", 'a b');
    const property = fc.asyncProperty(steps, values, values, async (step, a, b) => {
      const textFor = async (value: string): Promise<string> =>
        (await render(`FROM a\nARG V\nARG W=$V\n${step}`, { args: new Map([['V', value]]) })).text;
      assert.equal((await textFor(a)) === (await textFor(b)), a === b);
    });
    await fc.assert(property, { seed: 1, numRuns: 50 });
  });

  test('a label of several lines → stays one instruction', async () => {
    const { steps, args } = await render('FROM a', { labels: new Map([['k', '"$x\nRUN y']]) });
    assert.equal(steps.at(-1)?.title, 'LABEL "k"="\\"\\$x${SHOAL_LINE_FEED}RUN y"');
    assert.deepEqual([...args.values()], ['\n']);
  });

  test('here-documents → are told from a shift and from quoted text', async () => {
    const { stages } = await planOf(
      'FROM a\nRUN <<E\nFROM b\nE\nRUN echo $((1 << 2))\nRUN echo "a <<b c"\nUSER x',
    );
    assert.deepEqual(stages[0]?.steps.map(hasHereDocument), [true, false, false, false]);
  });

  test('mistakes → refused with the line', async () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      ['# nothing', /no FROM instruction/],
      ['RUN a', /line 1: RUN needs a FROM/],
      ['FROM a\n\nCPY a b', /line 3: unknown instruction: CPY/],
      ['FROM a b', /line 1: want FROM IMAGE/],
      ['FROM $A', /line 1: \$A is empty/],
      ['FROM a\nCOPY --from=0 a b', /line 2: there is no stage 0/],
      [`ARG a=xxxxxxxx\n${'ARG a=$a$a\n'.repeat(24)}FROM b$a`, /line 19: .* than 4194304 bytes/],
      [`ARG a=xxxxxxxx\n${'ARG a=$a$a\n'.repeat(10)}FROM b$a`, /line 12: .* 1024 characters$/],
      [`FROM a\nARG a=${'x'.repeat(99_000)}\n${'ENV b=$a\n'.repeat(99)}`, /line \d+: .* bytes/],
      [`FROM a\n${'RUN a\n'.repeat(5_000)}`, /line \d+: .* more than 100000 steps/],
      [`FROM a\nCOPY ${'--link '.repeat(101)}a b`, /line 2: more than 100 flags/],
      ['#'.repeat(instructionsBytesMax + 1), /larger than/],
    ];
    for (const [text, message] of cases) await assert.rejects(planOf(text), message);
    await assert.rejects(planOf('FROM a AS b', { target: 'c' }), /"c" could not be found.* has b/);
  });
});
