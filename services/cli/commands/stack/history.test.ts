/** `stack history` and `stack rollback` against the checks of the daemon. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { recordChange } from '#manager/state/history/revisions';
import { ServiceRevisionCause, UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { deploymentsOf } from '#services/workflows/deploy/history/deployments';
import { soundTarget } from '#services/workflows/deploy/history/way-back';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const { PAUSED, UPDATING, ROLLBACK_STARTED, ROLLBACK_COMPLETED } = UpdateStatusUpdateState;

let harness: Harness;
let clock: FakeClock;

function run(words: string, input = ''): Promise<Outcome> {
  clock.advance(1_000);
  return shoal(words.split(' '), { socket: harness.socketPath, input });
}

async function succeed(words: string, input = ''): Promise<Outcome> {
  const outcome = await run(words, input);
  assert.equal(outcome.code, 0, outcome.err);
  return outcome;
}

/** `services` are in flow style, and `rest` has the other sections of the file. */
const deploy = (services: string, flags = '', rest = ''): Promise<Outcome> =>
  succeed(
    `stack deploy -d --resolve-image=never -c -${flags} s`,
    `services: {${services}}\n${rest}`,
  );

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
    clock = new FakeClock();
    harness = await Harness.start(clock);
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
    await deploy('a: {image: "a:3"}, b: {image: "b:1"}', ' --prune --yes');
    const all = ['1 deploy s_a,s_b,s_old', '2 deploy s_a', '3 other s_b', '4 deploy s_a,s_b'];
    assert.deepEqual(await listed(), all);
    const { out } = await succeed('stack history s');
    assert.match(out, /^2 .* local:\S+ +deploy +s_a +Image: a:1 → a:2$/m);
    assert.match(out, /^ +s_b +Env\.X: removed\n +s_old +removed *$/m);
    assert.doesNotMatch(JSON.stringify(await harness.get('/services')), /deployment|mark/i);
    assert.match((await run('stack history t')).err, /nothing found in stack: t/);
  });

  test('a malformed mark → refused', async () => {
    const body = { Name: 'a', TaskTemplate: { ContainerSpec: { Image: 'a' } } };
    for (const mark of [
      '7',
      'number=0',
      'number=1e3',
      'number=2&restored=2',
      'number=1&removed=a+b',
    ]) {
      const headers = { 'shoal-deployment': mark };
      const { status, text } = await harness.call('POST', '/services/create', { body, headers });
      assert.deepEqual([status, /invalid header/.test(text)], [400, true], mark);
    }
  });
});

async function fieldsOf(field: (spec: Loose) => unknown): Promise<unknown[]> {
  const specs: Loose[] = (await harness.get('/services')).map(({ Spec }: Loose) => Spec);
  return specs.sort((a, b) => (a.Name < b.Name ? -1 : 1)).map(field);
}

const images = (): Promise<unknown[]> => fieldsOf((spec) => spec.TaskTemplate.ContainerSpec.Image);
const pair = (tag: number): string => `a: {image: "a:${tag}"}, b: {image: "b:${tag}"}`;

async function refuse(flags: string, reason: RegExp): Promise<void> {
  const { version } = harness.backend.store;
  const { code, out, err } = await run(`stack rollback -d${flags} s`);
  assert.match(err, reason);
  assert.deepEqual([code, out, harness.backend.store.version], [1, '', version]);
}

describe('stack rollback', () => {
  withDaemon();

  test('→ all services return; repeated → no change; --to goes back and forth', async () => {
    await deploy(pair(1));
    await refuse('', /has no earlier deployment/);
    for (const tag of [2, 3]) await deploy(pair(tag));
    await refuse(' --to x', /has no deployment x: "shoal stack history s"/);
    const { out } = await succeed('stack rollback --dry-run s');
    assert.match(out, /^Returning service s_a to revision 2\n {2}Image: a:3 → a:2\nReturning/);
    assert.deepEqual(await images(), ['a:3', 'b:3']);
    await succeed('stack rollback -d s');
    assert.equal((await succeed('stack rollback -d s')).out, '');
    assert.deepEqual(await images(), ['a:2', 'b:2']);
    for (const tag of [1, 3]) {
      await succeed(`stack rollback -d --to ${tag} s`);
      assert.deepEqual(await images(), [`a:${tag}`, `b:${tag}`]);
    }
    assert.match((await succeed('stack history s')).out, /^4 .* rollback to 2 +s_a /m);
  });

  test('two deployments have failed → the one before them; a failed one only with --to', async () => {
    const { store } = harness.backend;
    await deploy(pair(1));
    for (const tag of [2, 3]) {
      await deploy(pair(tag));
      await store.update((tx) => {
        const service = must(tx.service.where('name', 's_a')[0], 'it was deployed');
        tx.update('service', { ...service, updateStatus: UpdateStatus.create({ state: PAUSED }) });
      });
    }
    await succeed('stack rollback -d s');
    assert.deepEqual(await images(), ['a:1', 'b:1']);
    const { out } = await succeed('stack rollback -d --to 2 s');
    assert.match(out, /revision 2 has failed/);
    assert.deepEqual(await images(), ['a:2', 'b:2']);
  });

  test('a service has rolled itself back → its failed update is no longer reported', async () => {
    for (const tag of [1, 2]) await deploy(`a: {image: "a:${tag}"}`);
    const { store } = harness.backend;
    await store.update((tx) => {
      const before = must(tx.service.all()[0], 'it was deployed');
      const after = tx.update('service', {
        ...before,
        spec: before.previousSpec,
        specVersion: before.meta?.version,
        updateStatus: UpdateStatus.create({ state: ROLLBACK_COMPLETED }),
      });
      recordChange(tx, { before, after, cause: ServiceRevisionCause.AUTO_ROLLBACK });
    });
    const { specVersion } = store.view.service.all()[0] ?? {};
    await succeed('stack rollback --dry-run --to 1 s');
    assert.match((await run('service explain s_a')).out, /revision 2/i);
    await succeed('stack rollback -d --to 1 s');
    assert.doesNotMatch((await run('service explain s_a')).out, /revision 2/i);
    assert.deepEqual(store.view.service.all()[0]?.specVersion, specVersion);
  });

  test('interrupted after one service, or begun by hand → the command finishes it', async () => {
    const begins = [
      () => succeed('service rollback -d s_a'),
      () => {
        const headers = { 'shoal-deployment': 'number=3&restored=1' };
        return harness.call('POST', '/shoal/v1/services/s_a/rollback?to=1', { headers });
      },
    ];
    for (const begin of begins) {
      for (const tag of [1, 2]) await deploy(pair(tag));
      await begin();
      assert.equal(
        (await succeed('stack rollback -d s')).out,
        'Returning service s_b to revision 1\n',
      );
      assert.deepEqual(await images(), ['a:1', 'b:1']);
      await succeed('stack rm s');
    }
  });

  test('deployed without marks, as by docker → grouped, and returned together', async () => {
    for (const name of ['a', 'b']) {
      const label = 'com.docker.stack.namespace=s';
      await succeed(`service create -d --no-resolve-image --name s_${name} -l ${label} ${name}:1`);
    }
    for (const name of ['a', 'b']) {
      await succeed(`service update -d --no-resolve-image --image ${name}:2 s_${name}`);
    }
    await succeed('stack rollback -d s');
    assert.deepEqual(await images(), ['a:1', 'b:1']);
    assert.deepEqual(await listed(), ['1 other s_a,s_b', '2 other s_a,s_b', '3 rollback s_a,s_b']);
  });

  test('an external secret was updated → warns once that a deployment applies it again', async () => {
    await succeed('secret create key -', 'one');
    const services = 'a: {image: a, secrets: [key]}, b: {image: b, secrets: [key]}';
    await deploy(services, '', 'secrets: {key: {external: true}}');
    await succeed('secret update -d key -', 'two');
    const { err } = await succeed('stack rollback -d --yes s');
    assert.equal(err.match(/uses key\.v1, .*the next "stack deploy" applies again/g)?.length, 1);
  });

  test('scaled or restarted since → kept; replicas that the deployment set → returned', async () => {
    await deploy(`${pair(1)}, c: {image: c}`);
    await deploy('a: {image: "a:2"}, b: {image: "b:1", scale: 2}, c: {image: c}');
    await succeed('service scale -d s_a=5');
    await succeed('service update -d --force s_c');
    assert.doesNotMatch((await succeed('stack rollback -d s')).out, /s_c/);
    assert.deepEqual(await fieldsOf((spec) => spec.Mode.Replicated.Replicas), [5, 1, 1]);
  });

  test('migrations → neither run nor waited for, unless asked; a scheduled job returns', async () => {
    const file = (tag: number): string =>
      `a: {image: "a:${tag}", scale: 0, deploy: {update_config: {monitor: 1ms}}, ` +
      'depends_on: {once: {condition: service_completed_successfully}}}, ' +
      `cron: {image: "c:${tag}", ` +
      'deploy: {mode: replicated-job, labels: {shoal.schedule: "@daily"}}}, ' +
      `job: {image: "j:${tag}", deploy: {mode: replicated-job}}, once: {image: "o:${tag}"}`;
    for (const tag of [1, 2]) await deploy(file(tag));
    const { store } = harness.backend;
    const runs = (): unknown => store.view.service.all().map((one) => one.jobStatus?.jobIteration);
    const before = runs();
    // This cluster has no orchestrator.
    const complete = (): Promise<void> =>
      store.update((tx) => {
        for (const service of tx.service.all()) {
          if (service.updateStatus?.state !== ROLLBACK_STARTED) continue;
          const updateStatus = { ...service.updateStatus, state: ROLLBACK_COMPLETED };
          tx.update('service', { ...service, updateStatus });
        }
      });
    store.watch(() => void complete());
    const { err } = await succeed('stack rollback s');
    assert.match(
      err,
      /job s_job stays as it is: --run-jobs.*\njob s_once stays.*s_a: .*converged/s,
    );
    assert.deepEqual([await images(), runs()], [['a:1', 'c:1', 'j:2', 'o:2'], before]);
    await succeed('stack rollback -d --run-jobs s');
    assert.deepEqual(await images(), ['a:1', 'c:1', 'j:1', 'o:1']);
  });

  test('two deployments have waited for a migration → the first is skipped, and refused with --to', async () => {
    const needs = 'depends_on: {job: {condition: service_completed_successfully}}';
    const job = 'job: {image: j, deploy: {mode: replicated-job}}';
    for (const tag of [1, 2, 3]) {
      await deploy(`a: {image: "a:${tag}", ${needs}}, ${job}`);
      if (tag === 1) continue;
      await harness.backend.store.update((tx) => {
        const updateStatus = UpdateStatus.create({ state: UPDATING });
        for (const one of tx.service.where('name', 's_a'))
          tx.update('service', { ...one, updateStatus });
      });
    }
    await refuse(' --to 2', /s_a to revision 2 never finished, and s_job may have failed/);
    await succeed('stack rollback -d s');
    assert.deepEqual(await images(), ['a:1', 'j:latest']);
  });

  test('a service was added, and one pruned → with --skip-removed both stay as they are', async () => {
    await deploy(pair(1));
    await deploy('a: {image: "a:2"}, c: {image: "c:2"}', ' --prune');
    const { err } = await succeed('stack rollback -d --skip-removed s');
    assert.match(err, /service s_c was added later and stays/);
    assert.deepEqual(await images(), ['a:1', 'c:2']);
  });

  test('a secret has new data → the old ones; it is gone → no service changes', async () => {
    const file = (tag: number): string => `a: {image: "a:${tag}"}, b: {image: b, secrets: [k]}`;
    const secrets = (): Promise<unknown[]> =>
      fieldsOf((spec) => spec.TaskTemplate.ContainerSpec.Secrets?.[0].SecretID);
    await deploy(file(1), '', 'secrets: {k: {content: one}}');
    const first = await secrets();
    await deploy(file(2), '', 'secrets: {k: {content: two}}');
    await succeed('stack rollback -d s');
    assert.deepEqual(await secrets(), first);
    await deploy(file(3), '', 'secrets: {k: {content: three}}');
    await succeed(`secret rm ${first[1]}`);
    await refuse('', /roll back service s_b: .*secret s_k was replaced; --replace-missing/);
    await succeed('stack rollback -d --replace-missing s');
    assert.equal((await images())[0], 'a:1');
  });

  test('a port has moved to an earlier service → returned in the order that works', async () => {
    await deploy('a: {image: a, ports: ["80:80"]}, b: {image: b, ports: ["81:80"]}');
    await deploy('a: {image: a, ports: ["82:80"]}, b: {image: b, ports: ["80:80"]}');
    assert.match((await succeed('stack rollback -d s')).out, /^.*s_b.*\n.*s_a.*\n$/);
  });
});

describe('a deployment fails', () => {
  withDaemon();

  /** This cluster has no orchestrator, so the test pauses each update to an image tagged `bad`. */
  function pauseBadUpdates(): void {
    const { store } = harness.backend;
    const pause = (): Promise<void> =>
      store.update((tx) => {
        for (const service of tx.service.all()) {
          if (service.updateStatus || !service.spec?.task?.container?.image.includes(':bad'))
            continue;
          tx.update('service', {
            ...service,
            updateStatus: UpdateStatus.create({ state: PAUSED }),
          });
        }
      });
    store.watch(() => void pause());
  }

  async function adviceAfter(services: string): Promise<string | undefined> {
    const words = 'stack deploy --resolve-image=never --wait-timeout=1s -c - s';
    const { code, err } = await run(words, `services: {${services}}`);
    assert.equal(code, 1, err);
    return /go back with "shoal (.*)"/.exec(err)?.[1];
  }

  function undoBadUpdates(): void {
    const { store } = harness.backend;
    const undo = (): Promise<void> =>
      store.update((tx) => {
        for (const before of tx.service.all()) {
          if (!before.spec?.task?.container?.image.includes(':bad')) continue;
          const after = tx.update('service', {
            ...before,
            spec: before.previousSpec,
            specVersion: before.meta?.version,
            updateStatus: UpdateStatus.create({ state: ROLLBACK_COMPLETED }),
          });
          recordChange(tx, { before, after, cause: ServiceRevisionCause.AUTO_ROLLBACK });
        }
      });
    store.watch(() => void undo());
  }

  test('twice, and the managers undo both → no message names a failed one', async () => {
    undoBadUpdates();
    await deploy(pair(1));
    const words = 'stack deploy --resolve-image=never --wait-timeout=1s -c - s';
    for (const tag of ['bad', 'bad2']) {
      const { err } = await run(words, `services: {a: {image: "a:${tag}"}, b: {image: "b:1"}}`);
      assert.match(err, /go back to deployment 1 by themselves/);
    }
    const advice = await adviceAfter('a: {image: "a:bad"}, b: {image: "b:2"}');
    assert.equal(advice, 'stack rollback --to 1 s');
    assert.match((await succeed('stack rollback -d s')).err, /to deployment 1\b/);
    assert.deepEqual(await images(), ['a:1', 'b:1']);
  });

  test('the managers undo it, and the earlier file is deployed → no longer reported', async () => {
    undoBadUpdates();
    await deploy(pair(1));
    await adviceAfter('a: {image: "a:bad"}, b: {image: "b:1"}');
    const history = async (): Promise<string> => (await run('stack history --format json s')).out;
    const before = await history();
    await deploy(pair(1), ' --dry-run');
    assert.match((await run('service explain s_a')).out, /revision 2/i);
    await deploy(pair(1));
    assert.doesNotMatch((await run('service explain s_a')).out, /revision 2/i);
    assert.equal(await history(), before);
  });

  test('the first one has failed, too → it is not advised', async () => {
    pauseBadUpdates();
    await adviceAfter('a: {image: "a:1"}');
    assert.equal(await adviceAfter('a: {image: "a:bad"}'), undefined);
  });

  test('once, again, and in another service → always advises the last that worked', async () => {
    pauseBadUpdates();
    for (const tag of [1, 2]) await deploy(pair(tag));
    for (const b of ['b:2', 'b:2', 'b:bad']) {
      const advice = await adviceAfter(`a: {image: "a:bad"}, b: {image: "${b}"}`);
      assert.equal(advice, 'stack rollback --to 2 s');
    }
    await succeed('stack rollback -d --to 2 s');
    assert.deepEqual(await images(), ['a:2', 'b:2']);
  });

  test('twice, then with --rollback-on-failure → returns to the last that worked', async () => {
    pauseBadUpdates();
    await deploy(pair(1));
    await adviceAfter('a: {image: "a:bad"}, b: {image: "b:2"}');
    const words =
      'stack deploy --resolve-image=never --wait-timeout=1s --rollback-on-failure -c - s';
    await run(words, 'services: {a: {image: "a:bad2"}, b: {image: "b:3"}}');
    assert.deepEqual(await images(), ['a:1', 'b:1']);
  });

  test('the daemon has stored no marks, so it is too old for a rollback → advises none', () => {
    const targets = [true, false].map((hasMarks) => {
      const revisions = [1, 2].map((number) => ({
        Revision: number,
        ...(hasMarks && { Deployment: { Number: number } }),
      }));
      const services: Loose = [{ name: 'a', service: { Spec: {} }, revisions }];
      return soundTarget({ services, deployments: deploymentsOf(services) }, true);
    });
    assert.deepEqual(targets, [1, undefined]);
  });

  test('the first one, or one that changes nothing or only a job → advises no rollback', async () => {
    const file = (tag: number, job: number): string =>
      `a: {image: "a:${tag}"}, job: {image: "j:${job}", deploy: {mode: replicated-job}}`;
    assert.equal(await adviceAfter(file(1, 1)), undefined);
    await deploy(file(2, 1));
    assert.equal(await adviceAfter(file(2, 1)), undefined);
    assert.equal(await adviceAfter(file(2, 2)), undefined);
  });
});
