// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Dockerfiles spell variables this way.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { classicTexts } from '../classic-text.ts';
import type { OutputReader } from '../dockerfile/host.ts';
import { Progress } from '../dockerfile/progress.ts';
import { record, targetOf } from '../dockerfile/testing/plans.ts';
import { BuildOutput, linesOf } from './output.ts';

const id = 'ab'.repeat(32);
const checksum = 'cd'.repeat(32);

/** Returns a reader for these steps, and what buildah prints when it starts each of its lines. */
async function readerFor(steps: string): Promise<[OutputReader, string[]]> {
  const { text, output } = must((await record(`FROM base\n${steps}`)).calls[0], 'a step has work');
  return [output, text.split(/(?<=\n)/).map((line, index) => `STEP ${index + 1}/9: ${line}`)];
}

/** Starts all lines, and lets the last one fail with these messages. */
async function failure(steps: string, ...messages: string[]): Promise<() => string> {
  const [output, starts] = await readerFor(steps);
  output.stdout(starts);
  assert.deepEqual(output.stderr(messages.map((line) => `${line}\n`)), []);
  return () => output.finish(1);
}

describe('output of buildah', () => {
  test('cut anywhere → the user’s steps, with all that the command printed', async () => {
    const stage = await targetOf('FROM base\nUSER u\nRUN make');
    const step = must(stage.steps[1], 'the stage has two steps');
    const lines = ['FROM 0a', 'USER u', 'RUN ["/0b"]'].map((text, at) => ({
      text,
      step,
      isHidden: at < 2,
    }));
    const [from, user, run] = lines.map(({ text }) => `STEP 1/3: ${text}\n`);
    const own = `${checksum}\nSTEP 1/2: FROM nested\nok`;
    const printed = `${from}${user}--> 0123456789a\n${run}${own}COMMIT\n--> abababababa\n${id}\n`;
    const property = fc.property(fc.array(fc.nat(printed.length)), async (cuts) => {
      const starts = [0, ...cuts.toSorted((a, b) => a - b)];
      const chunks = starts.map((start, at) => printed.slice(start, starts[at + 1]));
      const output = new BuildOutput(lines, new Progress([stage]));
      let shown = '';
      for await (const each of linesOf(Readable.from(chunks))) {
        shown += output.stdout(each).flatMap(classicTexts).join('');
      }
      const head = 'Step 1/3 : FROM base\n ---> base\nStep 2/3 : USER u\nStep 3/3 : RUN make\n';
      assert.equal(shown, `${head}${own} ---> abababababa\n`);
      assert.equal(output.finish(0), id);
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });

  test('a command fails → its own errors are shown, and the failure has its exit code', async () => {
    const [output, starts] = await readerFor('RUN <<E\nmake\nmore\nE');
    output.stdout(starts);
    const own = ['Error: no rule\n', 'time="now" level=info msg="of the command"\n'];
    const last = 'Error: building at STEP "RUN /0a": while running runtime: exit status 2\n';
    assert.deepEqual(output.stderr([...own, last]), [{ kind: 'stderr', text: own.join('') }]);
    assert.throws(() => output.finish(2), {
      message: "The command '/bin/sh -c make …' returned a non-zero code: 2",
      details: { exitCode: '2', line: '2' },
    });
  });

  test('other failures → the user’s instruction and line, and only the reason', async () => {
    const missing = await failure(
      'ARG V=v1\nCOPY --chown=1 --from=tools /a /${V#v}',
      'Error: building at STEP "COPY --from=0a /a /1${_0a}": checking on sources under "/x/merged": ' +
        'copier: stat: "/a": no such file or directory',
    );
    assert.throws(missing, { message: 'COPY failed on line 3: "/a": not found in tools' });
    const notStarted = await failure(
      'RUN ["nope"]',
      'error running container: from /x/step-runtime creating container for [/0a]: time="now" ' +
        'level=error msg="runc create failed: unable to start container process: exec: \\"nope\\": not found"',
      ': exit status 1',
      'Error: building at STEP "RUN /0a": while running runtime: exit status 1',
    );
    assert.throws(notStarted, { message: 'RUN failed on line 2: exec: "nope": not found' });
  });
});
