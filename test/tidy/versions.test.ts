import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkVersions } from './versions.ts';

const changelog = { path: 'CHANGELOG.md', lines: ['## 0.7.0 (unreleased)', '## 0.6.0'] };

const cases: readonly (readonly [string, string, string, readonly number[]])[] = [
  ['a release in a sentence', 'docs/a.md', 'Text.\nNodes need 0.6.0.', [2]],
  ['the current version in a sentence', 'README.md', 'Since 0.7.0, it works.', [1]],
  ['the current version in output', 'docs/a.md', '```console\nm1 0.7.0\n```\n0.7.0', [4]],
  ['a release in output', 'docs/a.md', '```console\nm1 0.6.0\n```', [2]],
  ['the name of a package', 'docs/a.md', '```\napt install ./shoal_0.7.0_amd64.deb\n```', [2]],
  ['addresses and other programs', 'docs/a.md', '10.0.6.0, 0.6.0.1, 10.6.0, restic 0.16.0', []],
  ['the page on upgrades', 'docs/reference/upgrades.md', 'From 0.6.0', []],
  ['the data of a test', 'test/upgrade/testdata/README.md', 'Written by 0.6.0', []],
];

for (const [name, path, text, expected] of cases) {
  test(`versions: ${name} → findings in lines [${expected}]`, () => {
    const findings = checkVersions({ pages: [changelog, { path, lines: text.split('\n') }] });
    assert.deepEqual(
      findings.map(({ line }) => line),
      expected,
    );
  });
}
