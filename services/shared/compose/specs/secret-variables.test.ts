import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { secretEntries } from '#model/secrets/entries';
import { settings } from '#model/settings/table';
import { entriesOf } from '#model/settings/values';
import { loadCompose } from '../load.ts';
import { type StackSpecs, stackSpecs } from './stack-specs.ts';

type Texts = Readonly<Record<string, string>>;

/** Files whose names have `.enc`, and variables whose names begin with PW, count as decrypted. */
function specsOf(service: string, files: Texts, variables: Texts = {}, more = ''): StackSpecs {
  const text = `services: {web: {image: a, ${service}}}\n${more}`;
  const loaded = loadCompose([{ name: 'c.yml', text }], {
    variable: (name) => variables[name],
    resolvePath: (path) => path,
    readFile: (path) => Buffer.from(files[path] ?? assert.fail(path)),
    isDecrypted: (name) => name.startsWith('PW'),
    wasEncrypted: (file) => file.includes('.enc'),
  });
  return stackSpecs('s', loaded);
}

/** What the spec shows, and what a node reads from the secrets. */
function variablesOf({ services: [spec], secrets }: StackSpecs): string[][] {
  const { Env = [], Labels, Secrets = [] } = spec?.TaskTemplate.ContainerSpec ?? {};
  const hidden = entriesOf(Labels?.[settings.secretEnv.name]).flatMap((entry) => {
    const [target, name] = entry.split('=').reverse();
    const secret = Secrets.find(({ File }) => File?.Name === target)?.SecretName ?? '';
    const data = Buffer.from(secrets.find(({ Name }) => Name === secret)?.Data ?? '', 'base64');
    return secretEntries({ name, secret }, data, Env).entries;
  });
  return [[...Env], hidden.sort()];
}

test('encrypted and plain files → the last file wins, and `environment` wins over all', () => {
  const files = { first: 'A=1\nB=1', 'b.enc': 'B=2\nC=2\nD=2\nEMPTY=', last: 'C=3' };
  const specs = specsOf('env_file: [first, b.enc, last], environment: {D: 4}', files);
  assert.deepEqual(variablesOf(specs), [['A=1', 'C=3', 'D=4', 'EMPTY='], ['B=2']]);
});

test('a decrypted variable in another value → that value is secret, too', () => {
  const environment = `environment: {URL: "db://u:\${PW}@h", PW: null, TAG: $TAG, NO: $$PW}`;
  const files = { 'a.enc': 'KEY=opensesame', plain: `B=x\${KEY}\nC=\${URL}\nD=\${B}\nE=KEY` };
  const service = `env_file: [{path: a.enc}, {path: plain}], ${environment}`;
  const [shown, hidden] = variablesOf(specsOf(service, files, { PW: 'hunter2', TAG: '7' }));
  assert.deepEqual(shown, ['E=KEY', 'NO=$PW', 'TAG=7']);
  assert.equal(hidden?.length, 6);
});

test("the env file of an included project → its values are secret, unless they are the user's", () => {
  const files = {
    'i.enc': 'A=secret\nB=secret',
    'i.yml': 'services: {db: {image: a, environment: [A, B]}}',
  };
  const include = 'include: [{path: i.yml, env_file: i.enc}]';
  const specs = specsOf('', files, { B: 'mine' }, include);
  const services = specs.services.filter(({ Name }) => Name === 's_db');
  assert.deepEqual(variablesOf({ ...specs, services }), [['B=mine'], ['A=secret']]);
});

test('any values → the node reads exactly these, and the spec has none', async () => {
  const pieces = fc.constantFrom(
    'a',
    ' ',
    '"',
    "'",
    '\n',
    '\r',
    '#',
    '$',
    '=',
    '\\',
    '\ufeff',
    'ü',
  );
  const values = fc.array(pieces, { minLength: 1 }).map((parts) => parts.join(''));
  const check = fc.property(values, values, (PW_A, PW_B) => {
    const specs = specsOf('environment: [PW_A, PW_B]', {}, { PW_A, PW_B });
    assert.deepEqual(variablesOf(specs), [[], [`PW_A=${PW_A}`, `PW_B=${PW_B}`]]);
  });
  await fc.assert(check, { seed: 1, numRuns: 50 });
});

test('templates → a value stays one, and one that a config reads is hidden, too', () => {
  const config = `configs: {c: {template_driver: golang, content: '{{env "B"}}'}}`;
  const files = { 'a.enc': 'A=n{{.Task.Slot}}\nB=2' };
  const specs = specsOf('env_file: a.enc, configs: [c]', files, {}, config);
  assert.deepEqual(variablesOf(specs), [[], ['A=n{{.Task.Slot}}', 'B=2']]);
  assert.deepEqual(specs.secrets[1]?.Templating, { Name: 'golang' });
});
