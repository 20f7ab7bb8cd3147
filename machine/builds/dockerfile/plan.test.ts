// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parsePlatform } from '../../images/registry-client/platform.ts';
import type { NamedContext } from '../types.ts';
import type { Command } from './command.ts';
import { instructionsBytesMax } from './parse.ts';
import type { Source } from './plan.ts';
import { contextPaths } from './run.ts';
import { planOf, targetOf } from './testing/plans.ts';

const path = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

function nameOf(source: Source | undefined): string | undefined {
  if (source?.kind === 'files') return `files ${source.name}`;
  return source?.kind === 'image' ? source.id : source?.kind === 'stage' ? source.stage.name : '';
}

async function lastCommand(text: string): Promise<Command> {
  const action = (await targetOf(text)).steps.at(-1)?.action;
  assert.equal(action?.kind, 'command');
  return action;
}

describe('the plan of a Dockerfile', () => {
  test('stages → only the needed ones, each after those that it reads', async () => {
    const lines = [
      ...['FROM unused', 'from go as Build', 'RUN --mount=from=tools,target=/t \\', '  make'],
      ...['FROM scratch AS last', 'COPY --link --from=BUILD /a /', 'COPY --from=1 /b /', 'FROM x'],
    ];
    const plan = await planOf(lines.join('\r\n'), { target: 'last' });
    const reads = plan.map(({ base, steps }) => [
      nameOf(base),
      ...steps.map(({ sources }) => nameOf([...sources.values()].at(-1))),
    ]);
    assert.deepEqual(reads, [
      ['go', 'tools'],
      ['', 'build', 'build'],
    ]);
  });

  test('arguments in FROM → defaults, the client’s values, patterns and platforms apply', async () => {
    const { base } = await targetOf(
      'ARG A=a\nARG B="${A}b.c"\nARG C\n' +
        'FROM --platform=$BUILDPLATFORM ${B%.*}${C:+no}$D:${C:-${TARGETARCH/64/}}-$TARGETSTAGE AS s',
      { args: { A: 'x', D: 'no' }, platform: parsePlatform('arm64') },
    );
    assert.equal(nameOf(base), 'xb:arm-s amd64');
  });

  test('a stage on a stage → inherits its arguments, below its ENV', async () => {
    const first = 'ARG G=g H=h\nFROM a AS b\nARG A=1 G\nENV P=env\nARG P=arg Q=arg\nENV Q=env';
    const envOf = async (more: string): Promise<string> =>
      [...(await lastCommand(`${first}\n${more}\nRUN x`)).env].slice(1).join(' ');
    assert.equal(await envOf(''), 'A,1 G,g P,arg Q,env');
    assert.equal(await envOf('FROM b\nARG A'), 'A,1 G,g P,env Q,env');
    assert.equal(await envOf('FROM a'), '');
  });

  test('instructions that change no files → the configuration that BuildKit writes', async () => {
    const { settings } = await targetOf(
      `FROM a
      ARG A=1
      ENV OLD old "style" $A
      ENV a=1 b=$a
      LABEL "a b"="c d" e=$A
      EXPOSE 53/UDP 8000-8001 1.2.3.4:81:80 $A
      VOLUME /v$A
      VOLUME ["/v 2"]
      USER 5:6
      WORKDIR rel/../x
      STOPSIGNAL SIGINT
      HEALTHCHECK --start-interval=1s --timeout=1.5s --retries=2 CMD true || exit 1
      SHELL ["/bin/bash", "-ec"]
      ENTRYPOINT echo $A
      ONBUILD RUN later`,
      { base: { Cmd: ['sh'], WorkingDir: '/w', Labels: { e: 'old', f: 'kept' } } },
    );
    assert.deepEqual(JSON.parse(JSON.stringify(settings.config)), {
      Env: [path, 'OLD=old style 1', 'a=1', 'b='],
      Labels: { 'a b': 'c d', e: '1', f: 'kept' },
      ExposedPorts: { '1/tcp': {}, '53/udp': {}, '80/tcp': {}, '8000/tcp': {}, '8001/tcp': {} },
      Volumes: { '/v1': {}, '/v 2': {} },
      ...{ User: '5:6', WorkingDir: '/w/x', StopSignal: 'SIGINT', OnBuild: ['RUN later'] },
      Healthcheck: {
        ...{ Test: ['CMD-SHELL', 'true || exit 1'] },
        ...{ Timeout: 1.5e9, StartInterval: 1e9, Retries: 2 },
      },
      ...{ Shell: ['/bin/bash', '-ec'], Entrypoint: ['/bin/bash', '-ec', 'echo $A'] },
    });
  });

  test('here-documents of RUN → a script, a file with #!, or input for the shell', async () => {
    const cases: readonly (readonly [string, string, string?])[] = [
      ['RUN <<E\nFROM $b\n\n# c\nE', 'FROM $b\n\n# c\n'],
      ['RUN <<-"E"\n\t\ta\n\tE', 'a\n'],
      ['RUN <<E\r\na\r\nE\r\n', 'a\r\n'],
      ['RUN <<-E\n\t#!/bin/awk -f\nE', '/dev/pipes/E', '#!/bin/awk -f\n'],
      ['RUN a <<A && b << B\n1\nA\n2\nB', 'a <<A && b << B\n1\nA\n2\nB'],
      ['RUN echo $((1 << 2)) "a <<b c" <<<d', 'echo $((1 << 2)) "a <<b c" <<<d'],
    ];
    for (const [text, command, script] of cases) {
      const found = await lastCommand(`FROM a\n${text}`);
      assert.deepEqual([found.args, found.script?.text], [['/bin/sh', '-c', command], script]);
    }
  });

  test('ONBUILD in the base → runs first, once, and may read a stage', async () => {
    const base = { OnBuild: ['ARG A=1', 'COPY --from=tool /$A /', 'RUN <<E\nx\nE'] };
    const text = 'FROM scratch AS tool\nFROM image AS a\nONBUILD USER u\nFROM a\nRUN y';
    const plan = await planOf(text, { base });
    assert.deepEqual(
      plan.flatMap(({ steps }) => steps.map(({ line, title }) => `${line} ${title}`)),
      [
        ...['2 ONBUILD ARG A=1', '2 ONBUILD COPY --from=tool /$A /', '2 ONBUILD RUN <<E\nx\nE'],
        ...['3 ONBUILD USER u', '4 ONBUILD USER u', '5 RUN y'],
      ],
    );
    assert.equal(plan.at(-1)?.settings.config.OnBuild, undefined);
  });

  test('named contexts → replace images and whole stages; only read paths are sent', async () => {
    const namedContexts = new Map<string, NamedContext>([
      ['alpine', { kind: 'image', reference: 'other:1' }],
      ['docs', { kind: 'remote', url: 'u' }],
    ]);
    const plan = await planOf(
      `FROM a AS docs\nCOPY never /\nFROM docker.io/library/alpine:latest
      COPY --from=docs --parents a/./*.md /\nRUN --mount=src=s,dst=d --mount=type=cache,dst=c x`,
      { namedContexts },
    );
    assert.deepEqual(
      plan.map(({ base }) => nameOf(base)),
      ['other:1'],
    );
    assert.deepEqual(
      [...contextPaths(plan)],
      [
        ['docs', ['/a/*.md']],
        [undefined, ['/s']],
      ],
    );
  });

  test('Docker’s own syntax, in any version and from any registry → accepted', async () => {
    const names = ['docker/dockerfile', 'docker.io/docker/dockerfile:1.7-labs@sha256:0'];
    for (const name of [...names, 'mirror.test:5000/hub/docker/dockerfile-upstream:master']) {
      await planOf(`\ufeff# syntax = ${name}\r\n# check=skip=all\r\nFROM a`);
    }
  });

  test('mistakes, and what only BuildKit can do → refused with the line', async () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      ['# nothing', /no FROM instruction/],
      ['RUN a', /line 1: RUN needs a FROM/],
      ['FROM a b', /line 1: want FROM IMAGE/],
      ['FROM $A', /line 1: \$A is empty/],
      ['# syntax=other/dockerfile\nFROM a', /line 1: .* not other\/dockerfile: .*buildx create/],
      ['# escape=x\nFROM a', /line 1: invalid escape character/],
      ['# escape=`\n# ESCAPE=`\nFROM a', /line 2: the directive escape is given twice/],
      ['#'.repeat(instructionsBytesMax + 1), /larger than/],
      ...Object.entries({
        'CPY a b': 'unknown instruction: CPY',
        'COPY --from=0 a b': 'there is no stage 0',
        'COPY --from=b a b\nFROM a AS b\nFROM a\nCOPY --from=0 a b': 'there is no stage b',
        'COPY --chmd=1 a b': 'unknown flag: --chmd: COPY takes --chown',
        'COPY --chmod=1 --chmod=2 a b': '--chmod is given twice',
        'COPY --chmod=88 a b': 'want an octal number',
        'COPY --link=maybe a b': 'want true or false',
        'COPY a': 'want COPY SOURCE',
        'COPY https://a.test/b /': 'use ADD',
        [`COPY ${'--link '.repeat(101)}a b`]: 'more than 100 flags',
        'ADD --checksum=sha256:00 a /': 'needs one source, which is a URL',
        'ADD --checksum=md5:00 https://a.test/b /': 'want sha256:',
        'ADD git@a.test:b.git /': 'does not clone over ssh',
        'ADD https://a.test/b.git?tag=c#d /': 'two references',
        'RUN <<EOF\necho': 'here-document has no end',
        'RUN --security=insecure a': 'does not support RUN --security.*buildx create',
        'RUN --device=gpu a': 'does not support RUN --device',
        'RUN --network=bridge a': 'want default, none or host',
        'RUN ["a", 1]': 'only strings',
        'ENV a="${b:?say why}"': 'b: say why',
        'ENV a="b': 'closing " is missing',
        'ENV a=b c': 'want ENV NAME=VALUE',
        'EXPOSE 65536': 'invalid port',
        'HEALTHCHECK --interval=5 CMD a': '--interval: invalid duration',
        'STOPSIGNAL SIGNONE': 'is not a signal',
        'ONBUILD FROM a': 'FROM is not allowed after ONBUILD',
        'SHELL sh -c': 'want a JSON array',
      }).map(([step, text]) => [`FROM a\n\n${step}`, new RegExp(`line 3: .*${text}`)] as const),
    ];
    for (const [text, message] of cases) await assert.rejects(planOf(text), message);
    await assert.rejects(planOf('FROM a AS b', { target: 'c' }), /"c" could not be found.* has b/);
    await assert.rejects(planOf('FROM a\nUSER ${'), { details: { line: '2' } });
  });

  test('input that expands → refused by the budget', async () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      [`ARG a=xxxxxxxx\n${'ARG a=$a$a\n'.repeat(24)}FROM b$a`, /line 19: .* than 4194304 bytes/],
      [`ARG a=xxxxxxxx\n${'ARG a=$a$a\n'.repeat(10)}FROM b$a`, /line 12: .* 1024 characters$/],
      [`FROM a\nARG a=${'x'.repeat(99_000)}\n${'RUN b\n'.repeat(99)}`, /line \d+: .* bytes/],
      [`FROM a\n${'RUN a\n'.repeat(5_000)}`, /line \d+: .* more than 100000 steps/],
      [`FROM a\n${'EXPOSE 1-65535\n'.repeat(9)}`, /line \d+: .* more than 100000 steps/],
      [`FROM a\nARG a=${'a'.repeat(9_999)}\nARG b=\${a//*a*a*b/}`, /line 3: .* 100000 steps/],
      [`FROM ${'${a:-'.repeat(99)}`, /line 1: .* levels of braces/],
    ];
    for (const [text, message] of cases) await assert.rejects(planOf(text), message);
  });
});
