/** `stack history` and `stack rollback` against the checks of the daemon. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { Harness, type Loose } from '#services/api/testing/harness';
import { type Outcome, shoal } from '../../testing/shoal.ts';

let harness: Harness;

const run = (words: string, input = ''): Promise<Outcome> =>
  shoal(words.split(' '), { socket: harness.socketPath, input });

async function succeed(words: string, input = ''): Promise<Outcome> {
  const outcome = await run(words, input);
  assert.equal(outcome.code, 0, outcome.err);
  return outcome;
}

/** `services` are in flow style, and `rest` has the other sections of the file. */
const deploy = (services: string, flags = '', rest = ''): Promise<Outcome> =>
  succeed(`stack deploy -d --resolve-image=never -c -${flags} s`, `services: {${services}}\n${rest}`);

/** Each deployment as `NUMBER CAUSE SERVICES`. */
async function listed(): Promise<string[]> {
  const { out } = await succeed('stack history --format json s');
  return out
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
    .map(({ Deployment, Cause, Services }) => {
      return `${Deployment} ${Cause} ${Services.map(({ Name }: Loose) => Name)}`;
    });
}

function withDaemon(): void {
  beforeEach(async () => {
    harness = await Harness.start();
  });
  afterEach(() => harness.stop());
}

describe('stack history', () => {
  withDaemon();

  test('deployments, other changes and scaling → a number for each but the scaling', async () => {
    await deploy('a: {image: "a:1"}, b: {image: "b:1"}, old: {image: c}');
    await deploy('a: {image: "a:2"}, b: {image: "b:1"}, old: {image: c}');
    await deploy('a: {image: "a:2"}, b: {image: "b:1"}, old: {image: c}');
    await succeed('service scale -d s_a=3');
    await succeed('service update -d --env-add X=1 s_b');
    await deploy('a: {image: "a:3"}, b: {image: "b:1"}', ' --prune');
    const all = ['1 deploy s_a,s_b', '2 deploy s_a', '3 other s_b', '4 deploy s_a,s_b'];
    assert.deepEqual(await listed(), all);
    const { out } = await succeed('stack history s');
    assert.match(out, /^2 .* local:\S+ +deploy +s_a +Image: a:1 → a:2$/m);
    assert.match(out, /^ +s_b +Env\.X: removed\n +s_old +removed *\n$/m);
    assert.doesNotMatch(JSON.stringify(await harness.get('/services')), /deployment|mark/i);
    assert.match((await run('stack history t')).err, /nothing found in stack: t/);
  });

  test('a malformed mark → refused', async () => {
    const body = { Name: 'a', TaskTemplate: { ContainerSpec: { Image: 'a' } } };
    for (const mark of ['7', 'number=0', 'number=1e3', 'number=2&restored=2', 'number=1&removed=a+b']) {
      const headers = { 'shoal-deployment': mark };
      const { status, text } = await harness.call('POST', '/services/create', { body, headers });
      assert.deepEqual([status, /invalid header/.test(text)], [400, true], mark);
    }
  });
});
