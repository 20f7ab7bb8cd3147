import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderHosts } from './etc-files.ts';

const info = {
  hostname: 'web-1',
  address: '10.240.4.7',
  hosts: ['10.0.0.1 db', '  10.0.0.2   cache.internal', 'host-gateway node host-gateway'],
  resolvConf: '',
};

test('etc files: hosts → localhost, the spec’s entries, the container itself', () => {
  assert.equal(
    renderHosts(info),
    `127.0.0.1\tlocalhost
::1\tlocalhost ip6-localhost ip6-loopback
fe00::0\tip6-localnet
ff00::0\tip6-mcastprefix
ff02::1\tip6-allnodes
ff02::2\tip6-allrouters
10.0.0.1\tdb
10.0.0.2\tcache.internal
169.254.200.1\tnode\thost-gateway
10.240.4.7\tweb-1
`,
  );
});

test('etc files: a hostname with line breaks, or one that is too long → refused', () => {
  for (const hostname of ['web\n6.6.6.6 bank.example', 'a b', 'a\u0000', 'x'.repeat(65)]) {
    assert.throws(() => renderHosts({ ...info, hostname }), /^ShoalError: hostname "/);
  }
  assert.ok(renderHosts({ ...info, hostname: 'x'.repeat(64) }));
});

test('etc files: an entry with line breaks → stays one line', () => {
  const lines = (hosts: string[]) => renderHosts({ ...info, hosts }).split('\n').length;
  assert.equal(lines(['1.2.3.4 a\n6.6.6.6 b']), lines(['1.2.3.4 a']));
});
