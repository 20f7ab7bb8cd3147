/** Changes one service in each way that Shoal offers, against the real API and leader. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { leaseMs } from '#model/updates/deployment';
import { NodeDescription, NodeVolume } from '#proto/gen/swarm';
import type { Loose } from '#services/daemon/api/testing/harness';
import { NeedsConsent, requireAgreed } from '#services/dashboard/model/consent';
import { Pushes } from '#services/workflows/git-deploy/testing/pushes';
import { runs } from '#test/support/runs';
import { type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

interface Version {
  readonly volume: 'one' | 'two';
  readonly isProtected: boolean;
  readonly isPublished: boolean;
  readonly isStartFirst: boolean;
  readonly tag: number;
}

const versions: fc.Arbitrary<Omit<Version, 'tag'>> = fc.record({
  volume: fc.constantFrom('one', 'one', 'two'),
  isProtected: fc.boolean(),
  isPublished: fc.boolean(),
  isStartFirst: fc.constantFrom(false, false, true),
});

function doesHarm(from: Version, to: Version): boolean {
  const isBypassed = ({ isProtected, isPublished }: Version): boolean => isProtected && isPublished;
  return (
    from.volume !== to.volume ||
    (from.isProtected && !to.isProtected) ||
    (isBypassed(to) && !isBypassed(from)) ||
    (to.isStartFirst && !from.isStartFirst)
  );
}

const allowed = '192.0.2.0/24';

/** This cluster has no orchestrator. Only a push gets a task, from its fixture. */
function fileOf(version: Version, replicas = 0): string {
  const { volume, isProtected, isPublished, isStartFirst, tag } = version;
  const labels = {
    'shoal.route': 'a.test:80',
    ...(isProtected && { 'shoal.route.allow': allowed }),
  };
  const web = {
    image: `a:${tag}`,
    volumes: [`${volume}:/data`],
    ports: isPublished ? ['8080:80'] : [],
    deploy: {
      ...{ replicas, labels },
      update_config: { order: isStartFirst ? 'start-first' : 'stop-first' },
    },
  };
  return JSON.stringify({ services: { web }, volumes: { [volume]: {} } });
}

function updateFlags(from: Version, to: Version): string {
  return [
    `--no-resolve-image --image a:${to.tag} --mount-add src=shop_${to.volume},dst=/data`,
    `--update-order ${to.isStartFirst ? 'start-first' : 'stop-first'}`,
    ...(to.isProtected ? [`--route-allow=${allowed}`] : []),
    ...(from.isProtected && !to.isProtected ? ['--route-allow='] : []),
    ...(to.isPublished && !from.isPublished ? ['--publish-add 8080:80'] : []),
    ...(from.isPublished && !to.isPublished ? ['--publish-rm 8080:80'] : []),
  ].join(' ');
}

/** `none` has no terminal. */
type Consent = 'none' | 'typed no' | 'typed yes' | 'flag';

class Shop {
  readonly pushes: Pushes;

  constructor(pushes: Pushes) {
    this.pushes = pushes;
  }

  static async start(t: TestContext): Promise<Shop> {
    const pushes = await Pushes.start(t);
    const volumes = ['shop_one', 'shop_two'].map((name) =>
      NodeVolume.create({ name, nodeBound: true }),
    );
    await pushes.site.api.backend.store.update((tx) => {
      for (const [at, node] of tx.node.all().entries()) {
        // A node that has not described itself may have a proxy, so routes are accepted.
        const description =
          at === 0 ? NodeDescription.create({ ...node.description, volumes }) : undefined;
        tx.update('node', { ...node, description });
      }
    });
    return new Shop(pushes);
  }

  async spec(): Promise<Loose> {
    return (await this.pushes.site.api.get('/services/shop_web')).Spec;
  }

  run(line: string, consent: Consent, options: RunOptions = {}): Promise<Outcome> {
    this.pushes.site.clock.advance(100);
    const isTerminal = consent.startsWith('typed');
    return shoal([...line.split(' '), ...(consent === 'flag' ? ['--yes'] : [])], {
      socket: this.pushes.site.api.socketPath,
      ...(isTerminal && { isTerminal, input: consent === 'typed yes' ? 'y\n' : 'n\n' }),
      ...options,
    });
  }

  async deploy(text: string, consent: Consent, env = {}): Promise<Outcome> {
    const file = this.pushes.write({ 'compose.yml': text });
    return this.run(`stack deploy -d --resolve-image=never -c ${file} shop`, consent, { env });
  }

  async post(path: string, body: object = {}): Promise<Loose> {
    const answer = await this.pushes.site.api.call('POST', `/shoal/v1/${path}`, { body });
    return { status: answer.status, ...(answer.value as object) };
  }
}

const isGiven = (consent: Consent): boolean => consent === 'flag' || consent === 'typed yes';

/** Resolves to whether Shoal has let the change go on. */
type Path = (shop: Shop, from: Version, to: Version, consent: Consent) => Promise<boolean>;

async function exits(running: Promise<Outcome>, consent: Consent): Promise<boolean> {
  const { code, err } = await running;
  if (code !== 0) assert.match(err, consent === 'none' ? /add --yes/ : /nothing was changed/);
  return code === 0;
}

/** The version before `from` is `to`, so that a rollback leads there. */
const paths: Readonly<Record<string, Path>> = {
  'stack deploy': (shop, _from, to, consent) => exits(shop.deploy(fileOf(to), consent), consent),
  'stack rollback': (shop, _from, _to, consent) =>
    exits(shop.run('stack rollback -d shop', consent), consent),
  'service update': (shop, from, to, consent) =>
    exits(shop.run(`service update -d ${updateFlags(from, to)} shop_web`, consent), consent),
  'service rollback': (shop, _from, _to, consent) =>
    exits(shop.run('service rollback -d shop_web', consent), consent),
  'service rollback --to': (shop, _from, _to, consent) =>
    exits(shop.run('service rollback -d --to 1 shop_web', consent), consent),
  'a push': async ({ pushes }, _from, to, consent) => {
    let { result } = await pushes.push({ 'compose.yml': fileOf(to, 1) });
    if (result === 'refused' && isGiven(consent)) {
      ({ result } = await pushes.sync(`--accept ${pushes.commit}`));
    }
    assert.match(result, /deployed|refused/);
    return result === 'deployed';
  },
  "the dashboard's rollback of a stack": async (shop, from, to, consent) => {
    const { ID, Warnings } = await shop.post('stacks/shop/rollback/plan?to=1');
    assert.equal(Warnings.length > 0, doesHarm(from, to));
    const id = Warnings.length === 0 || isGiven(consent) ? ID : 'unseen';
    if ((await shop.post(`stacks/shop/rollback?to=1&plan=${id}`)).status !== 202) return false;
    await shop.pushes.site.clock.advanceAsync(leaseMs);
    return true;
  },
  "the dashboard's rollback of a service": async (shop, _from, _to, consent) => {
    const { Spec } = await shop.pushes.site.api.get('/shoal/v1/services/shop_web/history/1');
    const { Findings } = await shop.post('services/shop_web/plan', Spec);
    try {
      requireAgreed(Findings, isGiven(consent) ? Findings.map(({ Text }: Loose) => Text) : []);
    } catch (error) {
      assert.ok(error instanceof NeedsConsent);
      return false;
    }
    await shop.post('services/shop_web/rollback?to=1');
    return true;
  },
};

const consents = fc.constantFrom<Consent>('none', 'none', 'typed no', 'typed yes', 'flag');

for (const [name, path] of Object.entries(paths)) {
  test(`consent: ${name} → goes on if it is harmless or the user agrees, and else changes nothing`, async (t) => {
    const property = fc.property(versions, versions, consents, async (one, other, consent) => {
      const [to, from] = [
        { ...one, tag: 1 },
        { ...other, tag: 2 },
      ];
      const shop = await Shop.start(t);
      for (const each of [to, from]) {
        const { code, err } = await shop.deploy(fileOf(each), 'flag');
        assert.equal(code, 0, err);
      }
      const before = await shop.spec();
      const goesOn = !doesHarm(from, to) || isGiven(consent);
      assert.equal(await path(shop, from, to, consent), goesOn);
      const after = await shop.spec();
      if (goesOn) assert.match(after.TaskTemplate.ContainerSpec.Image, /^a:1/);
      else assert.deepEqual(after, before);
    });
    await fc.assert(property, { numRuns: runs(50, 8), endOnFailure: true });
  });
}

const withVariable = (value: string, tag = 1): string =>
  `services: {web: {image: "a:${tag}", scale: 0, environment: {${value}}}}`;

for (const value of ['A: $PW', 'A: "%{PW:-dev}"'].map((text) => text.replace('%', '$'))) {
  test(`consent: ${value} loses its variable → asks once`, async (t) => {
    const shop = await Shop.start(t);
    await shop.deploy(withVariable(value), 'none', { PW: 'hunter2' });
    const { code, err } = await shop.deploy(withVariable(value), 'none');
    assert.deepEqual(
      [code, (await shop.spec()).TaskTemplate.ContainerSpec.Env],
      [1, ['A=hunter2']],
    );
    assert.match(err, /the variable PW, which is not set.*add --yes/s);
    assert.equal((await shop.deploy(withVariable(value), 'flag')).code, 0);
    assert.equal((await shop.deploy(withVariable(value, 2), 'none')).code, 0);
  });
}

test('consent: a variable is empty, as a missing secret of a pipeline is → asks once', async (t) => {
  const shop = await Shop.start(t);
  await shop.deploy(withVariable('A: $PW'), 'none', { PW: 'hunter2' });
  const { code, err } = await shop.deploy(withVariable('A: $PW'), 'none', { PW: '' });
  assert.equal(code, 1);
  assert.match(err, /the variable PW had a value in the last deployment, and is empty now/);
  assert.equal((await shop.deploy(withVariable('A: $PW'), 'flag', { PW: '' })).code, 0);
  assert.equal((await shop.deploy(withVariable('A: $PW', 2), 'none', { PW: '' })).code, 0);
});

for (const [what, whole, cut, env, said] of [
  ['a password gets double quotes', "PW='abc$DEF'", 'PW="abc$DEF"', {}, /in single quotes/],
  [
    'a later line uses that password',
    "P='abc$DEF'\nPW=u:$P@db",
    'P=abc$DEF\nPW=u:$P@db',
    {},
    /in single quotes/,
  ],
  [
    'a variable of the pipeline is gone',
    'PW=u:%{CI}@db',
    'PW=u:%{CI}@db',
    {},
    /the variable CI, which is not set/,
  ],
  [
    'a variable of the pipeline is empty',
    'PW=u:%{CI}@db',
    'PW=u:%{CI}@db',
    { CI: '' },
    /CI had a value/,
  ],
] as const) {
  test(`consent: in an --env-file, ${what} → asks once`, async (t) => {
    const shop = await Shop.start(t);
    const deploy = (text: string, tag: number, consent: Consent, variables: object) => {
      const file = shop.pushes.write({
        'compose.yml': withVariable('A: "x-$PW-y"', tag),
        'prod.env': text.replace('%', '$'),
      });
      const flags = `-c ${file} --env-file ${dirname(file)}/prod.env --resolve-image never`;
      return shop.run(`stack deploy -d ${flags} shop`, consent, { env: { ...variables } });
    };
    assert.equal((await deploy(whole, 1, 'none', { CI: 'hunter2' })).code, 0);
    const { code, err } = await deploy(cut, 1, 'none', env);
    assert.equal(code, 1, err);
    assert.match(err, said);
    assert.doesNotMatch(err, /DEF|hunter2/);
    assert.equal((await deploy(cut, 1, 'flag', env)).code, 0);
    assert.equal((await deploy(cut, 2, 'none', env)).code, 0);
  });
}

for (const [what, uses, objects] of [
  ['is passed on by its name', 'environment: [PW]', ''],
  ['is the data of a secret', 'secrets: [k]', 'secrets: {k: {environment: PW}}'],
  ['is in a config', 'configs: [k]', 'configs: {k: {content: "pass $PW"}}'],
]) {
  test(`consent: a password of an --env-file ${what}, and loses a part → asks once`, async (t) => {
    const shop = await Shop.start(t);
    const deploy = (quote: string, tag: number, consent: Consent) => {
      const file = shop.pushes.write({
        'compose.yml': `services: {web: {image: "a:${tag}", scale: 0, ${uses}}}\n${objects}`,
        'prod.env': `PW=${quote}abcdef$ghi${quote}`,
      });
      const flags = `-c ${file} --env-file ${dirname(file)}/prod.env --resolve-image never`;
      return shop.run(`stack deploy -d ${flags} shop`, consent);
    };
    assert.equal((await deploy("'", 1, 'none')).code, 0);
    const { code, err } = await deploy('"', 1, 'none');
    assert.equal(code, 1, err);
    assert.match(err, /PW had a value in the last deployment, and lacks a part now/);
    assert.equal((await deploy('"', 1, 'flag')).code, 0);
    assert.equal((await deploy('"', 2, 'none')).code, 0);
  });
}

for (const [what, uses, objects] of [
  ['a variable', 'environment: [PW]', ''],
  ['a secret', 'secrets: [k]', 'secrets: {k: {environment: PW}}'],
]) {
  test(`consent: the password in ${what} is cut at " #", and later another at "$" → asks each time`, async (t) => {
    const shop = await Shop.start(t);
    const deploy = async (value: string, consent: Consent = 'none'): Promise<number> => {
      const file = shop.pushes.write({
        'compose.yml': `services: {web: {image: a, scale: 0, ${uses}}}\n${objects}`,
        'prod.env': `PW=${value}`,
      });
      const flags = `-c ${file} --env-file ${dirname(file)}/prod.env --resolve-image never`;
      return (await shop.run(`stack deploy -d ${flags} shop`, consent)).code;
    };
    const codes = [await deploy('first # a comment'), await deploy("'abcd #efgh'")];
    codes.push(await deploy('abcd #efgh'), await deploy('abcd #efgh', 'flag'));
    codes.push(await deploy('abcd #efgh'), await deploy('other$rest'), await deploy('whole'));
    assert.deepEqual(codes, [0, 0, 1, 0, 0, 1, 0]);
  });
}

test('consent: the file brings back a protection that was removed by hand → no question', async (t) => {
  const shop = await Shop.start(t);
  const plain = { isPublished: false, isStartFirst: false };
  const file = fileOf({ ...plain, volume: 'one', isProtected: true, tag: 1 });
  await shop.deploy(file, 'none');
  await shop.run('service update -d --route-allow= shop_web', 'flag');
  const { code, err } = await shop.deploy(file, 'none');
  assert.deepEqual([code, (await shop.spec()).Labels['shoal.route.allow']], [0, allowed], err);
});

test('consent: a variable is deleted from the file, or its default is edited → no question', async (t) => {
  const shop = await Shop.start(t);
  for (const value of ['A: $PW, B: $KEEP, C: "%{N:-1}"', 'B: $KEEP, C: "%{N:-2}"']) {
    const env = value.includes('PW') ? { PW: 'hunter2', KEEP: '1' } : { KEEP: '1' };
    const { code, err } = await shop.deploy(withVariable(value.replace('%', '$')), 'none', env);
    assert.deepEqual([code, /warning/.test(err)], [0, false], err);
  }
});

test('consent: a service is left over, or new replicas have their own volumes → only advice', async (t) => {
  const shop = await Shop.start(t);
  await shop.deploy('services: {old: {image: a, scale: 0}}', 'none');
  const file = 'services: {web: {image: b, scale: 2, volumes: ["new:/d"]}}\nvolumes: {new: }';
  const { code, err } = await shop.deploy(file, 'none');
  assert.equal(code, 0, err);
  assert.match(err, /shop_old is no longer in the files.*get different data/s);
});

test('consent: an external secret was rolled back → the next deployment asks before it returns', async (t) => {
  const shop = await Shop.start(t);
  const file = (tag: number): string =>
    `services: {web: {image: "a:${tag}", scale: 0, secrets: [key]}}\nsecrets: {key: {external: true}}`;
  await shop.run('secret create key -', 'none', { input: 'good' });
  await shop.deploy(file(1), 'none');
  await shop.run('secret update -d key -', 'none', { input: 'bad' });
  await shop.run('service rollback -d shop_web', 'none');
  const { code, err } = await shop.deploy(file(2), 'none');
  assert.equal(code, 1);
  assert.match(err, /shop_web gets the data of secret key that was rolled back/);
  assert.equal((await shop.deploy(file(2), 'flag')).code, 0);
  assert.equal((await shop.deploy(file(3), 'none')).code, 0);
});

test('consent: ciphertext would replace the data of a secret → asks', async (t) => {
  const shop = await Shop.start(t);
  const file = (tag: number): string =>
    `services: {web: {image: "a:${tag}", scale: 0, secrets: [key]}}\nsecrets: {key: {file: key}}`;
  shop.pushes.write({ key: 'plain' });
  await shop.deploy(file(1), 'none');
  shop.pushes.write({ key: 'age-encryption.org/v1\n' });
  assert.equal((await shop.deploy(file(1), 'none')).code, 1);
  assert.equal((await shop.deploy(file(1), 'flag')).code, 0);
  assert.equal((await shop.deploy(file(2), 'none')).code, 0);
});
