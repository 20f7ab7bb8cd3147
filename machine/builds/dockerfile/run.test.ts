// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { type Given, linesIn, record } from './testing/plans.ts';

async function textOf(steps: string, given: Given): Promise<string> {
  const { calls } = await record(`FROM a\nARG V\nARG W=$V\n${steps}`, given);
  return calls.map(({ text }) => text).join('');
}

describe('what buildah gets of a Dockerfile', () => {
  test('a step that uses an argument → its text is equal exactly if the value is', async () => {
    const steps = fc.constantFrom(
      ...['RUN x', 'ENV E="$V"\nRUN x', 'WORKDIR /w${W}', 'COPY --from=b ["a", "/d$V/"]'],
      ...['COPY <<E /f\n$V\nE', 'RUN --mount=type=tmpfs,target=/t$V x'],
    );
    const values = fc.constantFrom('', '1', '2', "1'", 'a b', '$X');
    const property = fc.property(steps, values, values, async (step, a, b) => {
      const [first, second] = await Promise.all([a, b].map((V) => textOf(step, { args: { V } })));
      assert.equal(first === second, a === b);
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });

  test('another here-document, flag or mounted file → another text', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'shoal-cache-'));
    try {
      const texts = new Set<string>();
      const steps = [
        'RUN <<E\n#\nE',
        'RUN <<E\n#!#\nE',
        'COPY --chown=# f /',
        'SHELL ["#"]\nRUN x',
      ];
      for (const digit of ['1', '2', '2']) {
        await writeFile(join(directory, 'f'), digit);
        for (const step of [...steps, 'RUN --mount=source=f,target=f x']) {
          texts.add(await textOf(step.replace(/#(?!!)/, digit), { directory }));
        }
      }
      assert.equal(texts.size, 2 * (steps.length + 1));
    } finally {
      await rm(directory, { recursive: true });
    }
  });

  test('a secret or a proxy → is in the environment, but not in the text or the image', async () => {
    const text = 'FROM a\nRUN --mount=type=secret,id=s,env=S --mount=type=secret,id=t,env=T ["x"]';
    const given = await record(text, { secrets: { s: 'hunter2' }, args: { http_proxy: 'squid' } });
    assert.match(
      given.processes.join(),
      /"HTTP_PROXY=squid","http_proxy=squid","S=hunter2","T="\]/,
    );
    assert.doesNotMatch(JSON.stringify([given.stored, given.events]), /hunter2|squid/);
    assert.equal(given.calls[0]?.text, (await record(text)).calls[0]?.text);
  });

  test('a required secret or agent is missing → the step fails unless it is cached', async () => {
    const cases = {
      'type=secret,id=s,required': /RUN failed on line 2: secret s not found: .*--secret id=s/,
      'type=secret,id=zero,env=Z': /secret zero is not text/,
      'type=ssh,required=true': /no ssh agent default is forwarded/,
    };
    for (const [mount, message] of Object.entries(cases)) {
      const text = `FROM a\nRUN --mount=${mount} x`;
      const { calls, processes } = await record(text, { secrets: { zero: 'a\0b' } });
      assert.deepEqual(processes, ['']);
      calls[0]?.output.stdout(calls[0].text.split(/(?<=\n)/).map((line) => `STEP 1/2: ${line}`));
      assert.throws(() => calls[0]?.output.finish(1), message);
    }
  });

  test('volumes and triggers, also of the base → are in the image, but hidden from buildah', async () => {
    const base = { Volumes: { '/a': {} }, OnBuild: ['USER u'] };
    const recording = await record('FROM a\nVOLUME /b\nRUN x', { base });
    assert.deepEqual(linesIn(recording), ['FROM stored-1', 'USER u', 'RUN ["/#"]']);
    const volumes = recording.stored.map(({ config }) => Object.keys(config?.Volumes ?? {}));
    assert.deepEqual(volumes, [[], ['/a', '/b']]);
    assert.equal(recording.stored[0]?.config?.OnBuild, undefined);
  });

  test('steps with different networks → one call for each run of them', async () => {
    const steps = ['', '', '--network=none', '--network=host', '--network=default'];
    const text = `FROM a\n${steps.map((flag) => `RUN ${flag} x\n`).join('')}`;
    await assert.rejects(record(text), /line 5: network.host is not allowed: .*--allow/);
    const { calls } = await record(text, { allowsHostNetwork: true });
    assert.deepEqual(
      calls.map(({ network }) => network),
      ['default', 'none', 'host', 'default'],
    );
  });

  test('--squash with steps that need several calls → a warning that layers are left', async () => {
    const eventsOf = async (flag: string): Promise<string> => {
      const { events } = await record(`FROM a\nRUN x\nRUN ${flag} y`, { squashes: true });
      return JSON.stringify(events);
    };
    assert.match(await eventsOf('--network=none'), /--squash has left 2 layers/);
    assert.doesNotMatch(await eventsOf(''), /--squash/);
  });

  test('a build without the cache → new lines, which later builds keep', async () => {
    const generations = new Map<string, string>();
    const linesOf = async (given: Given): Promise<string[]> => {
      const stage = (name: string): string => `FROM a AS ${name}\nCOPY . /\nRUN ${name}\n`;
      const text = `${stage('b')}${stage('c')}COPY --from=b / /`;
      const { calls } = await record(text, { ...given, generations });
      return calls.flatMap((call) => call.text.split('\n').slice(1, 3));
    };
    let last = await linesOf({});
    const changesOf = async (given: Given): Promise<boolean[]> => {
      const before = last;
      last = await linesOf(given);
      assert.deepEqual(await linesOf({}), last);
      return last.map((line, index) => line !== before[index]);
    };
    assert.deepEqual(await changesOf({ usesCache: false }), [true, true, true, true]);
    assert.deepEqual(await changesOf({ usesCache: false }), [true, true, true, true]);
    assert.deepEqual(await changesOf({ uncachedStages: ['C'] }), [false, false, true, true]);
  });

  test('a build without the cache, then other names and sources → no command goes back', async () => {
    const generations = new Map<string, string>();
    const commandOf = async (name: string, given: Given): Promise<string | undefined> => {
      const text = `FROM a AS ${name}\nCOPY --from=image-${name} /f /\nRUN x`;
      return (await record(text, { ...given, generations })).calls[0]?.text.split('\n')[2];
    };
    const old = await commandOf('b', {});
    const renewed = await commandOf('b', { usesCache: false });
    assert.notEqual(renewed, old);
    assert.equal(await commandOf('c', {}), renewed);
  });

  test('files that are selected from another image → another text', async () => {
    const texts = ['b', 'c'].map((image) => textOf(`COPY --from=${image} --exclude=x / /`, {}));
    assert.equal(new Set(await Promise.all(texts)).size, 2);
  });

  test('--chown with an empty user or group → 0, as in BuildKit', async () => {
    const text = await textOf('COPY --chown=app: . /\nCOPY --chown=:app . /', {});
    assert.deepEqual(text.match(/--chown=\S+/g), ['--chown=app:0', '--chown=0:app']);
  });

  test('--link with the name of an owner → copies onto the layers that know the name', async () => {
    const basesOf = async (owner: string): Promise<string[]> => {
      const recording = await record(`FROM a\nCOPY --link --chown=${owner} . /app`);
      return linesIn(recording).filter((line) => line.startsWith('FROM'));
    };
    assert.deepEqual(await basesOf('node:node'), ['FROM a']);
    assert.deepEqual(await basesOf('1000:1000'), ['FROM scratch']);
  });

  test('history and labels → the user’s instructions, with no work for buildah', async () => {
    const labels = new Map([['k', '"$x\nRUN y']]);
    const args = { SOURCE_DATE_EPOCH: '60', V: '1', UNUSED: '' };
    const { calls, stored, events } = await record('FROM a\nARG V\nENV W=${V#v}', { labels, args });
    const entry = { created: '1970-01-01T00:01:00.000Z', empty_layer: true };
    const history = ['ARG V', 'ENV W=${V#v}'].map((created_by) => ({ ...entry, created_by }));
    assert.deepEqual([calls, stored[0]?.history], [[], history]);
    assert.deepEqual(stored[0]?.config?.Labels, Object.fromEntries(labels));
    assert.match(JSON.stringify(events.at(-1)), /build-args \[UNUSED\] were not consumed/);
  });

  test('strict checks, or a here-document with CRLF → a warning with the line', async () => {
    const { events } = await record('# check=error=true\r\nFROM a\r\nRUN <<E\r\nx\r\nE\r\n');
    const warnings = events.flatMap((each) => (each.kind === 'warning' ? each.line : []));
    assert.deepEqual(warnings, [1, 3]);
  });

  test('a source that is missing or is not the expected one → the step fails', async () => {
    const cases = {
      'COPY nothing /': /COPY failed on line 2: "\/nothing": not found in the build context/,
      'COPY --from=b --parents /x/y /': /"\/x\/y": not found in b/,
      'COPY <<A <<B /file\nA\nB': /several files cannot become the one file \/file/,
      [`ADD --checksum=sha256:${'0'.repeat(64)} http://u:pw@a.test/f /`]:
        /ADD failed on line 2: cannot use http:\/\/x+:x+@.*its checksum is sha256:/,
      'ADD --checksum=abc https://a.test/r.git /': /its commit is c0ffee, not abc/,
    };
    for (const [step, message] of Object.entries(cases)) {
      await assert.rejects(record(`FROM a\n${step}`), message);
    }
  });
});
