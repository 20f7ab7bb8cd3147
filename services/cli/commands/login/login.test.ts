import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { type Answers, type Outcome, shoal } from '../../testing/shoal.ts';

/** Holds one login, for any server but `other.test`. */
const helperScript = `#!/bin/sh
read -r input; held=\${0%/*}/held
case $1 in
store) printf '%s\\n' "$input" >"$held" ;;
erase) : >"$held" ;;
list) echo '{"https://reg.test":"ana"}' ;;
get) [ "$input" != other.test ] && read -r login <"$held" && printf '%s' "$login" && exit
  echo 'credentials not found in native keychain'; exit 1 ;;
esac
`;
const ana = { username: 'ana', password: 'a: b', serveraddress: 'reg.test' };
const loginLine = 'login -u ana --password-stdin https://reg.test/v2/';

let folder = '';
let variable = '';
const configFile = (): string => join(folder, 'config.json');
const config = (): unknown => JSON.parse(fs.readFileSync(configFile(), 'utf8'));
const configure = (value: object): void => fs.writeFileSync(configFile(), JSON.stringify(value));

function addHelper(name: string, script: string): void {
  fs.writeFileSync(join(folder, `docker-credential-${name}`), script, { mode: 0o755 });
}

function run(line: string, more: Answers = {}, input = 'a: b\r\n'): Promise<Outcome> {
  const answers = {
    'POST /auth': { body: { IdentityToken: '' } },
    'POST /images/create': {},
    'POST /build': { body: { aux: { ID: 'sha256:1' } } },
    ...more,
  };
  const env = { DOCKER_CONFIG: folder, DOCKER_AUTH_CONFIG: variable, PATH: folder };
  return shoal(line.split(' '), { answers, input, env });
}

function sentIn({ seen }: Outcome, header: string): unknown {
  const text = seen.at(-1)?.headers[header];
  return text && JSON.parse(Buffer.from(String(text), 'base64url').toString());
}

async function sentFor(image: string): Promise<unknown> {
  return sentIn(await run(`image pull ${image}`), 'x-registry-auth');
}

describe('registry logins', () => {
  beforeEach(() => {
    folder = fs.mkdtempSync(join(tmpdir(), 'shoal-login-'));
    variable = '';
    addHelper('test', helperScript);
  });
  afterEach(() => fs.rmSync(folder, { recursive: true }));

  test('login and logout: a linked file with other keys → private, and the rest stays', async () => {
    const others = { psFormat: 'x', auths: { 'other.test': { auth: 'YTpi', email: 'a@b' } } };
    fs.symlinkSync('real.json', configFile());
    configure(others);
    const { out, err, seen } = await run(loginLine);
    assert.deepEqual([out, seen[0]?.body], ['Login Succeeded\n', ana]);
    assert.match(err, /stored unencrypted/);
    assert.equal(fs.statSync(join(folder, 'real.json')).mode & 0o777, 0o600);
    assert.deepEqual(await sentFor('reg.test/app'), ana);
    await run('logout reg.test');
    assert.deepEqual(config(), others);
  });

  test('credsStore → the helper has the login, for pulls and builds', async () => {
    configure({ credsStore: 'test' });
    assert.equal((await run(loginLine)).err, '');
    assert.deepEqual(config(), { credsStore: 'test', auths: { 'reg.test': {} } });
    configure({ credsStore: 'test' });
    assert.deepEqual(await sentFor('reg.test/app'), ana);
    assert.equal(await sentFor('other.test/app'), undefined);
    const built = await run('build -', {}, 'FROM reg.test/app');
    assert.deepEqual(sentIn(built, 'x-registry-config'), { 'reg.test': ana });
    await run('logout reg.test');
    assert.equal(await sentFor('reg.test/app'), undefined);
  });

  test('the registry answers with a token → it is stored instead of the password', async () => {
    for (const [settings, username] of [
      [{}, 'ana'],
      [{ credsStore: 'missing', credHelpers: { 'reg.test': 'test' } }, ''],
    ] as const) {
      configure(settings);
      await run(loginLine, { 'POST /auth': { body: { IdentityToken: 't' } } });
      const login = { ...ana, username, password: '', identitytoken: 't' };
      assert.deepEqual(await sentFor('reg.test/app'), login);
    }
  });

  test('keys as URLs → found, but never the other tokens of Docker Desktop', async () => {
    const hub = 'https://index.docker.io/v1/';
    const login = { username: 'ana', password: 'a: b' };
    configure({ auths: { [`${hub}access-token`]: login, 'https://reg.test/v1/': login } });
    assert.deepEqual(await sentFor('reg.test/app'), ana);
    assert.equal(await sentFor('app'), undefined);
    configure({ auths: { [hub]: login } });
    assert.deepEqual(await sentFor('docker.io/a/b'), { ...ana, serveraddress: hub });
  });

  test('a helper that is missing, fails or is misnamed → the reason, without its output', async () => {
    addHelper('fails', '#!/bin/sh\necho hunter2; echo hunter2 >&2; exit 3');
    addHelper('babbles', '#!/bin/sh\necho hunter2');
    for (const [name, reason] of [
      ['missing', /docker-credential-missing is not in the PATH/],
      ['fails', /could not get the login for reg.test \(exit code 3\)/],
      ['babbles', /is not a login/],
      ['../test', /is not the name of a credential helper/],
    ] as const) {
      configure({ credHelpers: { 'reg.test': name } });
      const { code, err } = await run('build -', {}, 'FROM scratch');
      assert.equal(code, 0);
      assert.match(err, reason);
      assert.doesNotMatch(err, /hunter2/);
    }
  });

  test('login: refused, incomplete, or the file is damaged → nothing is written', async () => {
    const refusal = { 'POST /auth': { status: 401, body: { message: 'wrong password' } } };
    assert.match((await run(loginLine, refusal)).err, /wrong password/);
    assert.match((await run(loginLine, {}, '\n')).err, /password is empty/);
    assert.match((await run('login reg.test')).err, /give --username and --password-stdin/);
    assert.match((await run('login -u ana --password-stdin ')).err, /invalid server ""/);
    assert.equal(fs.existsSync(configFile()), false);
    for (const text of ['{"auths": hunter2', '[]', '{"auths": []}']) {
      fs.writeFileSync(configFile(), text);
      assert.match((await run(loginLine)).err, /config.json is not valid(?!.*hunter2)/);
      assert.equal(fs.readFileSync(configFile(), 'utf8'), text);
    }
  });
});

describe('other sources of logins', () => {
  const auth = Buffer.from('ana:a: b').toString('base64');
  const bob = { username: 'bob', password: 'pw' };
  beforeEach(() => {
    folder = fs.mkdtempSync(join(tmpdir(), 'shoal-login-'));
    variable = '';
  });
  afterEach(() => fs.rmSync(folder, { recursive: true }));

  test('DOCKER_AUTH_CONFIG → comes before the file and helpers, and is never saved', async () => {
    variable = JSON.stringify({ auths: { 'https://reg.test': { auth } } });
    configure({ auths: { 'other.test': bob } });
    assert.deepEqual(sentIn(await run('build -', {}, 'FROM scratch'), 'x-registry-config'), {
      'reg.test': ana,
      'other.test': { ...bob, serveraddress: 'other.test' },
    });
    configure({ credsStore: 'missing', auths: { 'reg.test': bob } });
    assert.deepEqual(await sentFor('reg.test/app'), ana);
    configure({});
    assert.doesNotMatch((await run('login -u ana --password-stdin x.test')).err, /AUTH_CONFIG/);
    assert.deepEqual(config(), { auths: { 'x.test': { auth } } });
    for (const line of [loginLine, 'logout reg.test']) {
      assert.match((await run(line)).err, /use the login in DOCKER_AUTH_CONFIG until/);
    }
  });

  test('DOCKER_AUTH_CONFIG is invalid → a warning without its text, and the file counts', async () => {
    configure({ auths: { 'reg.test': { auth } } });
    for (variable of ['{"auths": hunter2', '[]', '{"auths": {"reg.test": "hunter2"}}']) {
      const pulled = await run('image pull reg.test/app');
      assert.match(pulled.err, /^warning: DOCKER_AUTH_CONFIG is not valid(?!.*hunter2)/);
      assert.deepEqual(sentIn(pulled, 'x-registry-auth'), ana);
    }
  });

  test('"auth" is not USER:PASSWORD in base64 → a warning without its text, and no login', async () => {
    for (const text of ['ann:hunter2', 'hunter2', `${auth}:hunter2`]) {
      configure({ auths: { 'reg.test': { auth: text } } });
      const pulled = await run('image pull reg.test/app');
      assert.match(pulled.err, /"auth" for reg.test in .*config.json is ignored: .* in base64\n$/);
      assert.doesNotMatch(pulled.err, /hunter2/);
      assert.equal(sentIn(pulled, 'x-registry-auth'), undefined);
    }
  });
});
