import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { connect, redact, sshDestination } from './connection.ts';
import { checkRepository, passwordOf } from './credentials.ts';
import { repositoryAt } from './testing/fixtures.ts';
import { checkRepositoryUrl } from './url.ts';

const [s3, rest, sftp] = ['s3:https://s3.test/bucket', 'rest:https://r.test/', 'sftp:u@h.test:/x'];
const keys = 'AWS_ACCESS_KEY_ID=hush-id\nAWS_SECRET_ACCESS_KEY=hush/key=\n';
const login = 'RESTIC_REST_USERNAME=bob\nRESTIC_REST_PASSWORD=hush@$&\n';
const knownHost = '[h.test]:22 ssh-ed25519 AAAAC3Nz\n';

function pem(label: string, content: string): string {
  const body = Buffer.from(content).toString('base64');
  return `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----\n`;
}

const keyWith = (cipher: string): string =>
  pem('OPENSSH PRIVATE KEY', `openssh-key-v1\0\0\0\0\x04${cipher}`);

function encodingsOf(text: string): Buffer[] {
  const windows = `\uFEFF${text.replaceAll('\n', '\r\n')}`;
  const wide = (): Buffer => Buffer.from(windows, 'utf16le');
  return [Buffer.from(text.trim()), Buffer.from(windows), wide(), wide().swap16()];
}

describe('URL of a repository', () => {
  test('the forms of restic → their kind', () => {
    const urls = {
      s3: [s3, 's3:s3.test/bucket/a@b', 's3:http://[fd00::1]:9000/bucket'],
      rest: [rest, 'rest:http://10.0.0.1:8000'],
      sftp: [sftp, 'sftp:h.test:backups', 'sftp://u@corp@[fd00::1]:2222//srv/x'],
      directory: ['/mnt/my backups'],
    };
    for (const [kind, list] of Object.entries(urls)) {
      for (const url of list) assert.equal(checkRepositoryUrl(url), kind, url);
    }
  });

  test('other storage, or a malformed address → refused', () => {
    const urls = ['', 'x/y', '/', 'rclone:a:b', 's3:s3.test', 'rest:r.test', `${rest}\n`];
    const hosts = ['sftp:-oProxyCommand=x:/y', 'sftp:a b:/y', 'rest:http://r.test:0/'];
    for (const url of [...urls, ...hosts, `/${'x'.repeat(1024)}`]) {
      assert.throws(() => checkRepositoryUrl(url), { code: 'invalid_argument' }, url);
    }
  });

  test('a password in it → refused with advice, and not repeated', () => {
    for (const url of ['rest:https://u:hush@r/', 's3:https://id:hush/x@s/b', 'sftp:u:hush@h:/x']) {
      const message = /^(?!.*hush).*must not hold credentials.*target's secret/;
      assert.throws(() => checkRepositoryUrl(url), { message }, url);
    }
  });

  test('SFTP → the user, port and host for ssh', () => {
    assert.deepEqual(sshDestination('sftp:h:a@b:c'), ['h']);
    assert.deepEqual(sshDestination(sftp), ['-l', 'u', 'h.test']);
    assert.deepEqual(sshDestination('sftp://u@c@[::1]:23//x@y'), ['-l', 'u@c', '-p', '23', '::1']);
  });
});

describe('credentials of a repository', () => {
  test('a shell file or a file of the AWS client → the same variables', () => {
    const wanted = {
      AWS_ACCESS_KEY_ID: 'id',
      AWS_SECRET_ACCESS_KEY: 'a#=',
      AWS_DEFAULT_REGION: 'r',
    };
    for (const text of [
      `# keys\nexport AWS_ACCESS_KEY_ID="id" # ours\n\nAWS_SECRET_ACCESS_KEY='a#='\nAWS_REGION=r`,
      '[default]\n; note\naws_access_key_id = id\naws_secret_access_key = a#=\nregion = r\noutput = json',
      'export AWS_ACCESS_KEY_ID="id";\nexport AWS_SECRET_ACCESS_KEY=a#=;\nAWS_REGION="r"; # ours',
      'RESTIC_REPOSITORY=s3:x\nAWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=a#=\nAWS_REGION=r',
    ]) {
      assert.deepEqual(checkRepository(repositoryAt(s3, text)).variables, wanted);
    }
  });

  test('other encodings and line ends → the same credentials and password', () => {
    const secrets = { [s3]: keys + pem('CERTIFICATE', 'ca'), [sftp]: keyWith('none') + knownHost };
    for (const [url, text] of Object.entries(secrets)) {
      const clean = checkRepository(repositoryAt(url, text));
      assert.match(clean.certificates + clean.privateKey, /^-----BEGIN .*-----\n$/s);
      for (const bytes of encodingsOf(text)) {
        assert.deepEqual(checkRepository(repositoryAt(url, bytes)), clean);
      }
    }
    for (const password of encodingsOf('pä ss\n')) assert.equal(passwordOf({ password }), 'pä ss');
  });

  test('anything else → refused with the number of the line, but not its text', () => {
    const cases: readonly (readonly [string, string, RegExp])[] = [
      [s3, `${keys}RESTIC_PASSWORD_COMMAND=hush`, /line 3 of its secret is not understood/],
      [s3, `AWS_CONFIG_FILE=/hush\n${keys}`, /line 1 .* not understood/],
      [s3, 'AWS_ACCESS_KEY_ID="hush"; AWS_REGION="r"', /line 1 .* more than the value/],
      [s3, 'export AWS_ACCESS_KEY_ID=hush AWS_REGION=r', /line 1 .* more than the value/],
      [s3, 'hush', /line 1 .* not understood/],
      [s3, `${keys}[other]\naws_access_key_id=hush2`, /line 4 .* a second time/],
      [s3, `${keys}AWS_SESSION_TOKEN=${'hush'.repeat(5000)}`, /more than 16384/],
      [s3, `${keys}-----BEGIN CERTIFICATE-----\nhush`, /line 3 .* does not end/],
      [s3, '', /S3 needs a secret/],
      [s3, 'hush\0', /not UTF-8/],
      [rest, keys, /not understood/],
      [rest, 'RESTIC_REST_PASSWORD=hush', /no RESTIC_REST_USERNAME/],
      [rest, keyWith('none'), /wrong kind/],
      [sftp, keyWith('none'), /ssh-keyscan/],
      [sftp, keyWith('aes256-ctr') + knownHost, /with a passphrase/],
      [sftp, keyWith('none').repeat(2), /line 4 .* second private key/],
      ['/mnt', keys, /needs no secret/],
    ];
    for (const [url, text, reason] of cases) {
      const message = new RegExp(`^backup target offsite: (?!.*hush).*${reason.source}`);
      const check = (): unknown => checkRepository(repositoryAt(url, text));
      assert.throws(check, { code: 'invalid_argument', message });
    }
    const short = { ...repositoryAt('/mnt'), password: Buffer.from('1234567\r\n') };
    assert.throws(() => checkRepository(short), /at least 8 characters/);
  });

  test("restic → gets them outside its arguments, and none of the daemon's settings", async () => {
    const daemon = { PATH: '/bin', https_proxy: 'p', RESTIC_PASSWORD: 'x', AWS_PROFILE: 'y' };
    const repository = repositoryAt(rest, login);
    const file = async (): Promise<string> => '/file';
    assert.deepEqual(await connect(repository, checkRepository(repository), daemon, file), {
      args: ['--password-file', '/file'],
      environment: {
        ...{ PATH: '/bin', https_proxy: 'p', RESTIC_PROGRESS_FPS: '1', TZ: 'UTC' },
        RESTIC_REPOSITORY: 'rest:https://bob:hush%40%24%26@r.test/',
      },
    });
  });

  test('a message that repeats them → they are removed', () => {
    const repository = repositoryAt(s3, keys);
    const text = 'hush-id, hush%2Fkey%3D, test-password at https://a:b@s3.test/x';
    const clean = redact(text, repository, checkRepository(repository));
    assert.equal(clean, '***, ***, *** at https://s3.test/x');
  });
});

test('credentials: a comment after a value → left out, as in a shell', () => {
  const text = `RESTIC_REST_USERNAME=b#b;  # of the NAS\nRESTIC_REST_PASSWORD='a #b' # new\n`;
  assert.deepEqual(checkRepository(repositoryAt(rest, text)).variables, {
    RESTIC_REST_USERNAME: 'b#b;',
    RESTIC_REST_PASSWORD: 'a #b',
  });
});
