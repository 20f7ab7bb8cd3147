import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import fc from 'fast-check';
import { BuildOutput, linesOf } from './output.ts';

const id = 'ab'.repeat(32);
const checksum = 'cd'.repeat(32);
const steps = [{ title: 'FROM base', imageId: 'ef'.repeat(32) }, { title: 'RUN make' }];

describe('output of buildah', () => {
  test('cut anywhere → Docker’s lines, with all that the command printed', async () => {
    const printed = `STEP 1/2: FROM x\nSTEP 2/2: RUN make\n${checksum}\nokCOMMIT\n--> abababababa\n${id}\n`;
    const property = fc.asyncProperty(fc.array(fc.nat(printed.length)), async (cuts) => {
      const starts = [0, ...cuts.toSorted((a, b) => a - b)];
      const chunks = starts.map((start, at) => printed.slice(start, starts[at + 1]));
      const output = new BuildOutput(steps);
      let shown = '';
      for await (const lines of linesOf(Readable.from(chunks))) {
        for (const event of output.stdout(lines)) shown += 'text' in event ? event.text : '';
      }
      const head = 'Step 1/2 : FROM base\n ---> efefefefefef\nStep 2/2 : RUN make\n';
      assert.equal(shown, `${head}${checksum}\nok ---> abababababa\n`);
      assert.equal(output.finish(0), id);
    });
    await fc.assert(property, { seed: 1, numRuns: 30 });
  });

  test('a command fails → its own errors are shown, and the failure has its exit code', () => {
    const output = new BuildOutput(steps);
    output.stdout(['STEP 1/2: FROM x\n', 'STEP 2/2: RUN make\n']);
    const own = ['Error: no rule\n', 'time="now" level=info msg="of the command"\n'];
    const failure = 'Error: building at STEP "RUN make": while running runtime: exit status 2\n';
    assert.deepEqual(output.stderr([...own, failure]), [{ kind: 'stderr', text: own.join('') }]);
    assert.throws(() => output.finish(2), {
      message: "The command '/bin/sh -c make' returned a non-zero code: 2",
      details: { exitCode: '2' },
    });
  });
});
