import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import { planDns } from './render-dns.ts';
import { parseResolvConf, renderHostResolvConf, renderResolvConf } from './resolv-conf.ts';

describe('planDns', () => {
  test('a container → one sysctl and one table in its namespace', () => {
    assert.equal(
      renderSteps(planDns('shoal-c-1', 'eth0')),
      `[shoal-c-1]
sysctl net.ipv4.conf.eth0.route_localnet=1
redirect DNS from 127.0.0.11 to 169.254.200.1:10053`,
    );
  });
});

describe('resolv.conf', () => {
  const node = parseResolvConf(
    [
      '# of the machine',
      'nameserver 10.0.0.1',
      'nameserver fe80::1%eth0',
      'nameserver nonsense',
      'domain old.example',
      'search lab.example office.example',
      'options edns0 trust-ad',
      '',
    ].join('\n'),
  );

  test('file of the node → servers, last search list, options', () => {
    assert.deepEqual(node, {
      nameservers: ['10.0.0.1', 'fe80::1%eth0'],
      search: ['lab.example', 'office.example'],
      options: ['edns0', 'trust-ad'],
    });
  });

  test('no options → the node’s search domains, and names tried as they are first', () => {
    const text = renderResolvConf({ nameservers: [], search: [], options: [] }, node);
    assert.equal(
      text,
      'nameserver 127.0.0.11\nsearch lab.example office.example\noptions ndots:0\n',
    );
  });

  test('search domains and ndots in the spec → used; a single dot → no search domains', () => {
    const dns = {
      nameservers: ['9.9.9.9'],
      search: ['my.example'],
      options: ['ndots:2', 'timeout:1'],
    };
    assert.equal(
      renderResolvConf(dns, node),
      'nameserver 127.0.0.11\nsearch my.example\noptions ndots:2 timeout:1\n',
    );
    assert.equal(
      renderResolvConf({ nameservers: [], search: ['.'], options: [] }, node),
      'nameserver 127.0.0.11\noptions ndots:0\n',
    );
  });

  test('values with line feeds → no additional lines', () => {
    const bad = 'a\nnameserver 6.6.6.6\r\n';
    const dns = { nameservers: ['9.9.9.9', bad], search: [bad], options: [bad] };
    for (const text of [renderResolvConf(dns, node), renderHostResolvConf(dns, node)]) {
      const lines = text.trimEnd().split('\n');
      assert.deepEqual(lines.map((line) => line.split(' ')[0]).sort(), [
        'nameserver',
        'options',
        'search',
      ]);
    }
  });

  test('network host → the node’s file, except for what the spec sets', () => {
    const none = { nameservers: [], search: [], options: [] };
    assert.equal(
      renderHostResolvConf(none, node),
      'search lab.example office.example\nnameserver 10.0.0.1\nnameserver fe80::1%eth0\noptions edns0 trust-ad\n',
    );
    const own = { nameservers: ['9.9.9.9'], search: ['x.example'], options: ['ndots:1'] };
    assert.equal(
      renderHostResolvConf(own, node),
      'search x.example\nnameserver 9.9.9.9\noptions ndots:1\n',
    );
  });
});
