import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Budget } from '#lib/budget';
import { TemplateError } from './error.ts';
import { formatFunctions } from './functions.ts';
import { parseTemplate, type Template } from './parse.ts';
import { renderTemplate } from './template.ts';

const parse = (text: string): Template => parseTemplate(text, formatFunctions);

const value = {
  Name: 'web',
  Count: 3,
  On: true,
  Off: false,
  Empty: [],
  Ports: [{ Published: 80 }, { Published: 81 }],
  Tags: ['a', 'b'],
  Labels: { y: '2', x: '1' },
  Deep: { Er: { Est: 'found' } },
};

const cases: [string, string][] = [
  ['plain', 'plain'],
  ['{{.Name}}-{{ .Count }}', 'web-3'],
  ['{{.Deep.Er.Est}}', 'found'],
  ['{{.Missing}}|{{.Missing.More}}', '<no value>|<no value>'],
  ['{{json .Tags}} {{json .Missing}}', '["a","b"] null'],
  ['{{.Name | upper}} {{upper .Name | lower}} {{title "a b"}}', 'WEB web A B'],
  ['{{join .Tags ", "}} {{split "a,b" "," | len}}', 'a, b 2'],
  ['{{index .Tags 1}} {{index .Labels "x"}} {{(index .Ports 0).Published}}', 'b 1 80'],
  ['{{range .Ports}}<{{.Published}}>{{end}}', '<80><81>'],
  ['{{range.Ports}}{{if.Nothing}}{{else if(.Published)}}+{{end}}{{end}}', '++'],
  ['{{range .Empty}}x{{else}}none{{end}}', 'none'],
  ['{{range $i, $p := .Ports}}{{$i}}={{$p.Published}} {{$.Name}};{{end}}', '0=80 web;1=81 web;'],
  ['{{range $k, $v := .Labels}}{{$k}}:{{$v}} {{end}}', 'x:1 y:2 '],
  ['{{if .On}}yes{{else}}no{{end}}{{if .Off}}yes{{else}}no{{end}}', 'yesno'],
  ['{{if .Off}}a{{else if eq .Count 3}}b{{else}}c{{end}}d', 'bd'],
  ['{{if and .On (not .Off)}}both{{end}}{{if or .Off .Empty}}x{{end}}', 'both'],
  ['{{if and .Missing .On}}both{{else}}one{{end}}', 'one'],
  [
    '{{$first := true}}{{range .Tags}}{{if $first}}{{$first = false}}{{else}}, {{end}}{{.}}{{end}}',
    'a, b',
  ],
  ['{{$x := "out"}}{{if .On}}{{$x := "in"}}{{$x}} {{end}}{{$x}}', 'in out'],
  ['{{with .Deep.Er}}{{.Est}}{{end}}{{with .Missing}}x{{else}}-{{end}}', 'found-'],
  ['{{$n := .Name}}{{$n}}', 'web'],
  ['a {{- .Name -}} b', 'awebb'],
  ['a\u00a0\n {{- .Name -}} \t\u00a0b', 'a\u00a0web\u00a0b'],
  ['{{printf "%-5s|%03d|%q|%.2f|%%|%v" .Name 7 "q" 1.5 .Tags}}', 'web  |007|"q"|1.50|%|[a b]'],
  ['{{println "x" 1}}', 'x 1\n'],
  ['{{.Labels}} {{.Tags}} {{len .Ports}}', 'map[x:1 y:2] [a b] 2'],
  ['{{"}}"}} {{`raw`}} {{/* comment */}}', '}} raw '],
  ['{{lt 1 2}} {{ge "b" "a"}} {{ne .Name "x"}} {{slice .Name 0 2}}', 'true true true we'],
];

describe('template', () => {
  for (const [template, text] of cases) {
    test(`${template} → ${JSON.stringify(text)}`, () => {
      assert.equal(renderTemplate(parse(template), value), text);
    });
  }
  const bad: [string, RegExp][] = [
    ['{{range .Tags}}', /\{\{end\}\} is missing/],
    ['{{end}}', /unexpected \{\{end\}\}/],
    ['{{else}}', /unexpected \{\{else\}\}/],
    ['{{.Name', /unclosed action/],
    ['{{frobnicate .Name}}', /function "frobnicate" not defined/],
    ['{{.Name .Count}}', /only functions take values/],
    ['{{}}', /missing value/],
    ['{{(upper .Name}}', /parenthesis/],
    ['{{upper .Name)}}', /unexpected/],
    ['{{.Name | }}', /missing value/],
    ['{{% }}', /not understood: %/],
    [`{{${'('.repeat(200)}`.concat('}}'), /more than 100 nested parentheses/],
    ['{{if .On}}'.repeat(200), /more than 100 nested blocks/],
  ];
  for (const [template, error] of bad) {
    test(`${template} → ${error}`, () => assert.throws(() => parse(template), error));
  }
  const badAtRun: [string, RegExp][] = [
    ['{{$x}}', /undefined variable/],
    ['{{$x = 1}}', /undefined variable/],
    ['{{index .Tags 7}}', /out of range/],
    ['{{.Name | .Count}}', /follow a pipe/],
    ['{{lt .Name 3}}', /cannot be compared/],
  ];
  for (const [template, error] of badAtRun) {
    test(`${template} → fails: ${error}`, () =>
      assert.throws(() => renderTemplate(parse(template), value), error));
  }
  test('missing field → the value that the caller returns', () => {
    const missingField = (names: readonly string[], isRoot: boolean): string =>
      `[${names.join('.')}${isRoot ? '' : ' below'}]`;
    const text = '{{.Foo}}{{.Deep.No}}{{with .Deep}}{{.Bar}}{{$.Foo}}{{end}}{{.Name}}';
    const expected = '[Foo][Deep.No][Bar below][Foo]web';
    assert.equal(renderTemplate(parse(text), value, { missingField }), expected);
  });

  test('every branch → finds errors in branches that the value does not reach', () => {
    const text = '{{if .Off}}{{index .Name 1}}{{end}}';
    assert.equal(renderTemplate(parse(text), value), '');
    const all = (): string => renderTemplate(parse(text), value, { everyBranch: true });
    assert.throws(all, /index needs a map/);
  });

  test('limits → a template that exceeds them is refused', () => {
    const limits = { subject: 'templates', stepsMax: 1_000, bytesMax: 1_000, advice: '' };
    const doubled = `{{$x := "ab"}}${'{{$x = print $x $x}}'.repeat(60)}`;
    const nested = `${'{{range .Tags}}{{with $}}'.repeat(20)}${'{{end}}'.repeat(40)}`;
    const grown: [string, RegExp][] = [
      [doubled, /more than 1000 bytes/],
      ['{{printf "%2000s" .Name}}', /more than 1000 bytes/],
      ['{{len (pad "a" 600 600)}}', /more than 1000 bytes/],
      ['{{len (join (split "abcdefghij" "") (printf "%200s" ""))}}', /more than 1000 bytes/],
      ['{{len (printf "%q" (printf "%200s" ""))}}', /more than 1000 bytes/],
      ['{{$a := printf "%200s" ""}}{{range .Tags}}{{eq $a 1 2 3}}{{end}}', /more than 1000 bytes/],
      ['{{$a := split (printf "%40s" "") ""}}{{range $a}}{{range $a}}{{end}}{{end}}', /1000 steps/],
      ['{{pad "a" -1 0}}', /not negative/],
      ['{{printf "%2000000s" .Name}}', /width is over/],
      [nested, /more than 1000 steps/],
      ['x'.repeat(1_001), /more than 1000 bytes/],
    ];
    for (const [text, error] of grown) {
      const options = { budget: new Budget(limits) };
      assert.throws(() => renderTemplate(parse(text), value, options), error);
    }
  });

  test('error → its reason never quotes the template', () => {
    for (const text of ['{{hunter2}}', '{{"a" hunter2}}', '{{.Name %hunter2}}', '{{$hunter2}}']) {
      const isSilent = (error: unknown): boolean =>
        error instanceof TemplateError && !error.reason.includes('hunter2');
      assert.throws(() => renderTemplate(parse(text), value), isSilent, text);
    }
  });
});
