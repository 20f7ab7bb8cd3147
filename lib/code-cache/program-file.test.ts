/** Which chunks of a program a run reads. */
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { runInThisContext } from 'node:vm';
import { type Chunk, formatProgram, ProgramFile } from './program-file.ts';

describe('program file', () => {
  const top = fs.mkdtempSync(join(tmpdir(), 'shoal-program-'));
  after(() => fs.rmSync(top, { recursive: true }));
  const chunks: Chunk[] = [
    { name: 'shared', code: '\nreturn "shared";', imports: [] },
    { name: 'list', code: 'return "list";', imports: ['table'] },
    { name: 'create', code: '\n\nreturn "create";', imports: ['shared'] },
    { name: 'table', code: '\nreturn "table";\n// the end', imports: ['shared'] },
  ];

  function written(): string {
    const path = join(fs.mkdtempSync(join(top, 'case-')), 'program.js');
    fs.writeFileSync(path, formatProgram(chunks));
    return path;
  }

  function results(file: ProgramFile, name: string): string[] {
    const bodies: Record<string, () => string> = runInThisContext(file.take(name).text);
    return Object.values(bodies).map((body) => body());
  }

  test('take: a chunk → with all that it imports, and each chunk only once', () => {
    const file = new ProgramFile(written());
    assert.deepEqual(results(file, 'list'), ['shared', 'list', 'table']);
    assert.deepEqual(results(file, 'create'), ['create']);
    assert.throws(() => file.take('other'), /has no chunk other/);
  });

  test('take: chunks with gaps → each line keeps its number, for stack traces', () => {
    const path = written();
    const lineOf = (text: string): number => text.split('\n').indexOf('return "table";');
    const { text } = new ProgramFile(path).take('list');
    assert.equal(lineOf(text), lineOf(fs.readFileSync(path, 'utf8')));
  });

  test('take: an upgrade has replaced the file → the version that the run began with', () => {
    const path = written();
    const file = new ProgramFile(path);
    fs.writeFileSync(`${path}.new`, formatProgram(chunks.slice(2)));
    fs.renameSync(`${path}.new`, path);
    assert.deepEqual(results(file, 'create'), ['shared', 'create']);
  });

  test('take: the file is cut short → says so', () => {
    const path = written();
    fs.truncateSync(path, fs.statSync(path).size - 1);
    assert.throws(() => new ProgramFile(path).take('table'), /is cut short: install again/);
  });
});
