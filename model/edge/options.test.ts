import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RouteOptions } from '#proto/gen/shoal';
import { Annotations, SecretSpec, ServiceSpec } from '#proto/gen/swarm';
import { optionsOf, readOptions } from './options.ts';
import { routesOf } from './routes.ts';
import { parseUsers, usersWarnings } from './users.ts';

function labelsOf(options: Record<string, string>): Record<string, string> {
  const entries = Object.entries(options).map(([name, text]) => [`shoal.route.${name}`, text]);
  return { 'shoal.route': 'a.test', ...Object.fromEntries(entries) };
}

function specOf(labels: Record<string, string>): ServiceSpec {
  return ServiceSpec.create({ annotations: Annotations.create({ labels }) });
}

test('options: labels as people write them → their plain values', () => {
  const { options, usersSecret } = readOptions(
    labelsOf({
      allow: '192.0.2.1, 2001:DB8::/32',
      'deny-paths': '/admin/, /.env',
      users: 'shop_staff',
      auth: 'Login.test.?rd=https%3A',
      'auth-headers': 'Remote-User,remote-user',
      headers: "x-frame-options: DENY\r\nContent-Security-Policy:a 'b'; c, d: | Server:\n",
      limit: '600 / min',
      canonical: 'Bücher.test',
      protocol: 'https',
    }),
  );
  assert.equal(usersSecret, 'shop_staff');
  assert.deepEqual(
    options,
    RouteOptions.create({
      allow: ['192.0.2.1/32', '2001:db8::/32'],
      denyPaths: ['/admin', '/.env'],
      ...{ authHost: 'login.test', authPath: '/?rd=https%3A', authHeaders: ['remote-user'] },
      headers: { 'X-Frame-Options': 'DENY', 'Content-Security-Policy': "a 'b'; c, d:", Server: '' },
      ...{ limit: 600, isLimitPerMinute: true, canonical: 'xn--bcher-kva.test', isTls: true },
    }),
  );
  assert.equal(optionsOf(specOf(labelsOf({ compress: 'false' }))), undefined);
});

test('options: a wrong, empty or misspelt label → refused, and if stored, the routes close', () => {
  const cases: readonly (readonly [Record<string, string>, RegExp])[] = [
    [{ allow: '' }, /the value is empty/],
    [{ allow: '10.0.0.0/8,10.1.2.3/16' }, /write 10.1.0.0\/16/],
    [{ 'deny-paths': 'admin' }, /write \/ and a name/],
    [{ 'deny-paths': '/admin/*' }, /leave out the \*/],
    [{ users: '' }, /the name of a secret/],
    [{ users: 'ann:hidden' }, /^(?!.*(hidden|bob|ann)).*the name of a secret/],
    [{ auth: 'http://login:4180/' }, /give the login service a route/],
    [{ auth: '*.test.com/verify' }, /is not one host/],
    [{ 'auth-headers': 'a' }, /no effect without the label shoal.route.auth/],
    [{ auth: 'a.test', 'auth-headers': 'Content_Length' }, /cannot set Content_Length/],
    [{ headers: 'Set-Cookie: a' }, /one of the names Strict-Transport-Security/],
    [{ headers: 'Server: a|server: b' }, /Server is given twice/],
    [{ headers: 'Server: ä' }, /other than printable ASCII/],
    [{ limit: '100' }, /such as 100\/s/],
    [{ limit: '0/s' }, /of 1 to/],
    [{ user: 'staff' }, /did you mean shoal.route.users/],
  ];
  for (const [given, reason] of cases) {
    const { options, problem = '' } = optionsOf(specOf(labelsOf(given))) ?? {};
    assert.match(problem, reason);
    assert.equal(options?.isClosed, true);
  }
});

test('fallback: its label alone → a route for each of its ports', () => {
  const portsOf = (text: string): string[] =>
    routesOf(specOf({ 'shoal.route.fallback': text })).map(({ key, port }) => `${key} ${port}`);
  assert.deepEqual(portsOf('true'), ['*:80 80', '*:443 443']);
  assert.deepEqual(portsOf('8000, 8443'), ['*:80 8000', '*:443 8443']);
  for (const text of ['false', '', '80', '80,80', '80,70000']) assert.deepEqual(portsOf(text), []);
});

test('users: comments, spaces, other line ends and encodings → the same users', () => {
  const expected = [
    { name: 'ann', password: 'a b:c#$' },
    { name: 'jörg', password: 'x' },
  ];
  const text = '\uFEFF# staff\r\nann:a b:c#$ \r\n\r\n\tjörg : x';
  const files = [
    Buffer.from(text),
    Buffer.from(text, 'utf16le'),
    Buffer.from(text.replaceAll('\n', '')),
  ];
  for (const data of files) assert.deepEqual(parseUsers(data, 'f'), expected);
});

test('users: a hash or a mistake → refused with its line, and never shown', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    ['bob:$apr1$hidden$0123456789abcdefghijk.', /it has .* an MD5 hash of htpasswd/],
    ['bob:$$apr1$$hidden$$0123456789abcdefghijk.', /an MD5 hash of htpasswd/],
    ['bob:$2y$05$hidden', /a bcrypt hash/],
    ['bob:$6$rounds=5000$hidden$x', /a hash of crypt/],
    ['bob:$argon2id$v=19$hidden', /a hash of crypt/],
    ['bob:{SHA}hidden=', /a scheme such as/],
    ['bob:hidden./01234', /a DES hash/],
    ['bob:hidden./01234:comment', /a DES hash/],
    [`bob:hidden:${'0f'.repeat(16)}`, /htdigest/],
    ['"bob:$apr1$hidden$x"', /an MD5 hash/],
    ['bob:"$2y$05$hidden"', /a bcrypt hash/],
    ['hidden', /write NAME:PASSWORD/],
    ['bob:', /write NAME:PASSWORD/],
    ['bob:hidden\u200B', /invisible/],
    ['ann:hidden', /its user is listed twice/],
  ];
  for (const [line, reason] of cases) {
    const parse = (): unknown => parseUsers(Buffer.from(`ann:pw\n${line}\n`), 'f');
    for (const pattern of [reason, /^(?!.*hidden).*f, line 2: /]) assert.throws(parse, pattern);
  }
  assert.throws(() => parseUsers(Buffer.from('# nobody\n'), 'f'), /has no users/);
});

test('users: quotes around each line → removed; other doubtful forms → accepted with a warning', () => {
  const warningsOf = (text: string): string[] =>
    usersWarnings(SecretSpec.create({ data: Buffer.from(text) }));
  assert.deepEqual(parseUsers(Buffer.from('"a:b" \r\n'), 'f'), [{ name: 'a', password: 'b' }]);
  for (const text of ['"a:b" ', 'a@b.test:c,d=#', 'a : b:c'])
    assert.deepEqual(warningsOf(text), []);
  for (const line of [
    'b:x,c:y',
    '"a:x"',
    '- b:x',
    'USERS=b:x',
    'b:"x"',
    'b:x # y',
    `b:${btoa('$2a$14$x')}`,
  ]) {
    assert.equal(parseUsers(Buffer.from(`a:x\n${line}`), 'f').length, 2);
    assert.match(warningsOf(`a:x\n${line}`).join('\n'), /^.*, line 2: .*$/, line);
  }
});
