import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { Annotations, NodeDescription, Platform, Task } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import {
  checkTemplate,
  type DataSources,
  expandData,
  expandTemplate,
  expandTemplates,
  type TemplateContext,
  templateContextOf,
} from './expand.ts';

const newContext = (): TemplateContext =>
  templateContextOf(
    Task.create({
      id: 't1',
      serviceId: 's1',
      nodeId: 'n1',
      slot: 2,
      serviceAnnotations: Annotations.create({ name: 'web', labels: { 'com.a': 'x', tier: 'y' } }),
    }),
    NodeDescription.create({
      hostname: 'host-1',
      platform: Platform.create({ architecture: 'x86_64', os: 'linux' }),
    }),
  );

const check = (text: string): void => checkTemplate(text, newContext().specBudget);

describe('template', () => {
  it('fields, labels, literals, comments, trimming → expanded', () => {
    const cases = {
      'no template }} here': 'no template }} here',
      'A={{.Service.ID}}/{{ .Service.Name }}': 'A=s1/web',
      '{{.Node.ID}} {{.Node.Hostname}}': 'n1 host-1',
      '{{.Node.Platform.OS}}-{{.Node.Platform.Architecture}}': 'linux-x86_64',
      '{{.Task.ID}} {{.Task.Name}} {{.Task.Slot}}': 't1 web.2.t1 2',
      '{{index .Service.Labels "com.a"}}!': 'x!',
      '{{ index .Service.Labels `tier` }}': 'y',
      '{{index .Service.Labels "none"}}': '',
      '{{.Service.Labels.tier}}': 'y',
      '{{"{{"}}{{"}}"}}{{"a\\"b"}}': '{{}}a"b',
      'a {{- "b" -}} c{{/* why */}}': 'abc',
      '{{if eq .Task.Slot "2"}}second{{else}}other{{end}}': 'second',
      '{{with .Service.Labels.tier}}tier-{{.}}{{end}}': 'tier-y',
      '{{range $name, $label := .Service.Labels}}{{$name}}={{$label}};{{end}}': 'com.a=x;tier=y;',
      '{{printf "%s-%03s" .Service.Name .Task.Slot}}': 'web-002',
      '{{join "." .Task.Slot .Service.Name "local"}}': '2.web.local',
    };
    for (const [text, expected] of Object.entries(cases)) {
      assert.equal(expandTemplate(text, newContext()), expected, text);
      check(text);
    }
  });

  it('a task without a slot → the node id instead', () => {
    const task = templateContextOf(Task.create({ id: 't', nodeId: 'n9' }), undefined);
    assert.equal(expandTemplate('{{.Task.Slot}}', task), 'n9');
  });

  it('not expandable → invalid_argument with the reason', () => {
    const cases = {
      '{{.Service.Nope}}': 'there is no .Service.Nope',
      '{{.toString}}': 'fields begin with .Service, .Node, .Task',
      '{{.Service}}': 'group of fields',
      '{{.Node.Hostname': 'no matching',
      '{{}}': 'missing value',
      '{{upper "x"}}': 'function "upper" not defined',
      '{{if .Node.ID}}x': '{{end}} is missing',
      '{{if .Node.ID}}{{.Node.Nope}}{{else}}{{.Service.Nope}}{{end}}': 'there is no .',
      '{{index .Service.Labels}}': 'group of fields',
      '{{index .Service.Name "x"}}': 'index needs a map',
      '{{.Node.ID .Task.ID}}': 'only functions take values',
    };
    for (const [text, reason] of Object.entries(cases)) {
      const told = (error: unknown): boolean =>
        isShoalError(error, 'invalid_argument') && error.message.includes(reason);
      assert.throws(() => expandTemplate(text, newContext()), told, text);
      assert.throws(() => check(text), told, text);
    }
    assert.throws(() => expandTemplate('{{.Service.Labels.none}}', newContext()), /there is no/);
    check('{{.Service.Labels.none}}');
  });

  it('a long label in many templates → refused before it fills the memory', () => {
    const labels = { long: 'x'.repeat(1000) };
    const task = Task.create({ serviceAnnotations: Annotations.create({ labels }) });
    const long = templateContextOf(task, undefined);
    const texts = Array.from({ length: 10 }, () => '{{.Service.Labels.long}}'.repeat(100));
    assert.equal(expandTemplates(texts, long).join('').length, 1_000_000);
    assert.throws(() => expandTemplates([...texts, ...texts], long), /longer than 1048576/);
  });

  it('many templates of one task, each within the budget → refused together', () => {
    const context = newContext();
    const expand = (): string => expandTemplate('{{len (printf "%999999s" "")}}', context);
    for (let count = 0; count < 4; count++) assert.equal(expand(), '999999');
    assert.throws(expand, /the templates of one service expand to more than 4194304 bytes/);
  });

  it('the budgets of a context → no fields', () => {
    assert.throws(() => expandTemplate('{{.specBudget}}', newContext()), /fields begin with/);
  });
});

describe('template of a secret or config', () => {
  const secrets: Record<string, Uint8Array> = { key: Buffer.from([0, 0xff, 0xe9]) };
  const configs: Record<string, Uint8Array> = { '/é': Buffer.from('{{.Task.ID}}') };
  const sources: DataSources = {
    secret: (target) => secrets[target],
    config: (target) => configs[target],
    env: (name) => (name === 'CITY' ? 'Zürich' : ''),
  };
  const expand = (text: string | Uint8Array): Buffer =>
    Buffer.from(expandData(Buffer.from(text), newContext(), sources));

  it('fields, variables, other data → expanded; other templates stay as they are', () => {
    const cases = {
      'voilà {{- .Service.Name -}} …': 'voilàweb…',
      '{{env "CITY"}} {{env "NONE"}}|{{len (env "CITY")}}': 'Zürich |7',
      '{{config "/é"}}': '{{.Task.ID}}',
      '{{if eq (env "CITY") "Zürich"}}{{"\\u20ac"}}{{end}}': '€',
    };
    for (const [text, expected] of Object.entries(cases)) {
      assert.equal(expand(text).toString(), expected, text);
    }
  });

  it('bytes that are not UTF-8 → unchanged', () => {
    const latin1 = Buffer.from('caf\u00e9\u00a0 {{- .Task.Slot}} \u0085', 'latin1');
    assert.equal(expand(latin1).toString('latin1'), 'caf\u00e9\u00a02 \u0085');
    assert.deepEqual(expand('{{secret "key"}}'), secrets.key);
  });

  it('not expandable → invalid_argument with a reason that quotes nothing', () => {
    const cases = {
      '{{secret "m4rker"}}': 'the task has no secret',
      '{{config "m4rker"}}': 'the task has no config',
      '{{.Service.m4rker}}': 'a field does not exist',
      '{{.m4rker}}': 'a field does not exist',
      '{{m4rker}}': 'unknown function',
      '{{m4rker': 'no matching',
      '{{"m4rker" 1}}': 'only functions take values',
      '{{index (secret "key") "m4rker"}}': 'index needs a map',
      '{{lt "m4rker" 1}}': 'cannot be compared',
    };
    for (const [text, reason] of Object.entries(cases)) {
      const told = (error: unknown): boolean =>
        isShoalError(error, 'invalid_argument') &&
        error.message.includes(reason) &&
        !error.message.includes('m4rker');
      assert.throws(() => expand(text), told, text);
    }
  });

  it('longer than 4 MiB → refused', () => {
    const text = `{{$x := printf "%999999s" ""}}${'{{$x}}'.repeat(5)}`;
    assert.throws(() => expand(text), /longer than 4194304/);
    const costly = '{{len (printf "%999999s" "")}}'.repeat(68);
    assert.throws(() => expand(costly), /of one task expand to more than 16777216 bytes/);
  });

  it('any template → a result, or an error that quotes nothing of it', async () => {
    const parts = (
      '{{ }} {{- -}} ( ) | . $ $x := = , " ` \\ % m4rker "m4rker" .m4rker $m4rker 7 -1 1.5 nil true ' +
      '"%d%q%.3f%s" .Service .Service.Labels .Task.Slot if else end range with secret config env ' +
      'len index slice print println printf not and or eq ne lt le gt ge join'
    ).split(' ');
    const text = fc.array(fc.constantFrom(...parts), { maxLength: 12 });
    const action = text.map((words) => `{{${words.join(' ')}}}`);
    const template = fc.array(
      fc.oneof(
        text.map((words) => words.join(' ')),
        action,
      ),
    );
    await fc.assert(
      fc.property(template, (pieces) => {
        try {
          expand(pieces.join(''));
        } catch (error) {
          assert.ok(isShoalError(error, 'invalid_argument'), String(error));
          assert.doesNotMatch(error.message, /m4rker/);
        }
      }),
      { numRuns: runs(3000) },
    );
  });
});
