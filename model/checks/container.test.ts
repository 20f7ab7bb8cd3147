import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { isShoalError } from '#lib/errors';
import {
  Annotations,
  ContainerSpec,
  ContainerSpecDNSConfig,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { validateServiceSpec } from './service.ts';

function serviceOf(init: Partial<ContainerSpec>): ServiceSpec {
  const container = ContainerSpec.create({ image: 'web', ...init });
  const annotations = Annotations.create({ name: 'web' });
  return ServiceSpec.create({ annotations, task: TaskSpec.create({ container }) });
}

function refusal(init: Partial<ContainerSpec>): string {
  try {
    validateServiceSpec(serviceOf(init));
    return '';
  } catch (error) {
    assert.ok(isShoalError(error, 'invalid_argument'));
    return error.message;
  }
}

const dns = (init: Partial<ContainerSpecDNSConfig>): Partial<ContainerSpec> => ({
  dnsConfig: ContainerSpecDNSConfig.create(init),
});

describe('container spec', () => {
  const lines: Readonly<Record<string, Partial<ContainerSpec>>> = {
    hostname: { hostname: 'web\n6.6.6.6 bank.example' },
    'search domain': dns({ search: ['a\nnameserver 6.6.6.6'] }),
    'resolver option': dns({ options: ['rotate\nnameserver 6.6.6.6'] }),
    'host entry': { hosts: ['1.2.3.4 a\n6.6.6.6 b'] },
  };
  for (const [name, init] of Object.entries(lines)) {
    it(`${name} with a line feed → refused`, () => {
      assert.match(refusal(init), new RegExp(`${name} has a line break`));
    });
  }

  it('host entry with tabs → accepted', () => {
    assert.equal(refusal({ hosts: ['1.2.3.4\ta\tb'] }), '');
  });

  it('stored by an earlier version but not possible on any node → refused only if new', () => {
    const stored = serviceOf({
      hostname: 'x'.repeat(65),
      stopSignal: 'SIGNONE',
      sysctls: { 'vm.swappiness': '1' },
      capabilityAdd: ['NET_NONE'],
      ulimits: [{ name: 'nofiles', soft: 1, hard: 1 }],
      hosts: ['1.2.3.4 a\n1.2.3.5 b'],
    });
    assert.throws(() => validateServiceSpec(stored));
    validateServiceSpec({ ...stored, replicated: { replicas: 3 } }, stored);
    const worse = serviceOf({ ...stored.task?.container, stopSignal: 'SIGNADA' });
    assert.throws(() => validateServiceSpec(worse, stored), /"SIGNADA" is not a signal/);
  });

  it('hostname longer than the kernel allows → refused; a template → accepted', () => {
    assert.match(refusal({ hostname: 'x'.repeat(65) }), /65 bytes, the kernel allows 64/);
    assert.equal(refusal({ hostname: `{{.Node.Hostname}}{{/* ${'x'.repeat(65)} */}}` }), '');
  });

  const secrets = ['P=hunter2{{', 'P={{hunter2}}', 'P={{.hunter2}}', '=hunter2', 'P=hunter2\0'];
  for (const entry of secrets) {
    it(`${JSON.stringify(entry)} → refused without the value in the error`, () => {
      const message = refusal({ env: [entry] });
      assert.notEqual(message, '');
      assert.doesNotMatch(message, /hunter2/);
      if (entry.startsWith('P')) assert.match(message, /\bP\b/);
    });
  }
});
