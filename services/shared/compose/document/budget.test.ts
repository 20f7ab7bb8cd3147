// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose files spell variables this way.
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadProject } from '../testing/compose-project.ts';

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');
const web = (options: string): string => `services:\n  web:\n    image: a\n    ${options}\n`;
const large = 'x'.repeat(500_000);
const overBytes = 'is too much: the files of one stack expand to more than 16777216 bytes';

describe('the budget of a Compose project', () => {
  const cases: Record<string, [files: Record<string, string>, message: string]> = {
    'a range of all ports': [
      { 'a.yml': web('ports: ["1-65535:1-65535"]') },
      'line 4: services.web.ports[0] is not valid: the range "1-65535" has 65535 ports, 1000 are',
    ],
    'ranges that add up': [
      { 'a.yml': web('ports: [1-600, 1001-1600]') },
      'line 4: services.web.ports has 1200 ports, a service may have 1000',
    ],
    'defaults in defaults': [
      { 'a.yml': web(`user: "${'${A:-'.repeat(10_000)}${'}'.repeat(10_000)}"`) },
      'line 4: services.web.user cannot be filled in: variables are nested over 100 levels deep',
    ],
    'aliases of a large text': [
      { 'a.yml': `x-a: &a ${large}\n${web(`command: [${'*a, '.repeat(100)}]`)}` },
      overBytes,
    ],
    'uses of a large variable': [{ 'a.yml': web(`user: ${'$LARGE'.repeat(100)}`) }, overBytes],
    'services that take a large variable from the user': [
      { 'a.yml': `services:\n${lines(100, (at) => `  s${at}: {environment: [LARGE]}`)}` },
      overBytes,
    ],
    'services that extend a large one': [
      { 'a.yml': web(`user: ${large}`) + lines(100, (at) => `  s${at}: {extends: web}`) },
      overBytes,
    ],
    'a large env file, many times': [
      { 'a.yml': web(`env_file: [${'a.env, '.repeat(100)}]`), 'a.env': `A=${large}` },
      'expand to more than 16777216 bytes',
    ],
    'a variable that doubles in an included project': [
      { 'a.yml': 'include: [b/b.yml]', 'b/.env': `A=xxxxxxxx\n${lines(40, () => 'A=$A$A')}` },
      '/app/b/.env, line 21: the files of one stack expand to more than',
    ],
    'more values than the parser should read': [
      { 'a.yml': web(`command: [${'a,'.repeat(400_000)}]`) },
      'more than 300000 steps',
    ],
  };
  for (const [name, [files, message]] of Object.entries(cases)) {
    it(`${name} → refused with the place and the limit`, () => {
      const load = (): unknown => loadProject({ files, variables: { LARGE: large } }, 'a.yml');
      assert.throws(load, (error: Error) => {
        assert.match(error.message, /^a\.yml, line \d+: .{1,400}$/);
        assert.ok(error.message.includes(message), error.message);
        return true;
      });
    });
  }

  it('many services extend one large file → it counts once', () => {
    const extension = (at: number): string => `  s${at}: {extends: {file: b.yml, service: web}}`;
    const files = { 'a.yml': `services:\n${lines(100, extension)}`, 'b.yml': web(`# ${large}`) };
    assert.equal(loadProject({ files }, 'a.yml').project.services.s99?.image, 'a');
  });
});
