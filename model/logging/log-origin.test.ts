import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type LogOrigin, logTag, shownAttributes } from './log-origin.ts';

const origin: LogOrigin = {
  containerId: '0123456789abcdef'.repeat(4),
  name: 'web.1.x',
  imageId: `sha256:${'ab'.repeat(32)}`,
  imageName: 'nginx:1',
  command: ['nginx', '-g', 'daemon off;'],
  createdAt: '2026-01-01T00:00:00Z',
  env: { STAGE: 'test', SECRET: 'x' },
  labels: { 'com.docker.swarm.service.name': 'web', team: 'a' },
  hostname: 'node-1',
};

describe('log tag', () => {
  const tags: [string, string][] = [
    ['', '0123456789ab'],
    ['web', 'web'],
    ['{{.ImageName}}/{{.Name}}/{{.ID}}', 'nginx:1/web.1.x/0123456789ab'],
    ['{{.DaemonName}}.{{.Hostname}} {{.ImageID}}', 'docker.node-1 abababababab'],
    ['{{.Command}}', 'nginx -g daemon off;'],
    ['{{index .ContainerLabels "com.docker.swarm.service.name"}}', 'web'],
    ['[{{index .ContainerLabels "none"}}{{.ContainerLabels.none}}]', '[]'],
    ['{{with split .Name "."}}{{index . 0}}{{end}}', 'web'],
  ];
  for (const [tag, expected] of tags) {
    it(`${JSON.stringify(tag)} → ${expected}`, () =>
      assert.equal(logTag({ tag }, origin), expected));
  }
});

describe('log attributes', () => {
  it('labels, variables and expressions → those of the container, and the tag', () => {
    const options = { labels: 'team,none', 'env-regex': '^STA', tag: '{{.Name}}' };
    const expected = { team: 'a', STAGE: 'test', tag: 'web.1.x' };
    assert.deepEqual(shownAttributes(options, origin), expected);
  });

  it('no options → none', () => assert.deepEqual(shownAttributes({}, origin), {}));
});

describe('attributes over a limit', () => {
  const labels = { long: 'x'.repeat(100_000) };
  const cases: [Record<string, string>, RegExp][] = [
    [{ labels: 'long' }, /select more than 16384 characters/],
    [{ tag: '{{.ContainerLabels.long}}'.repeat(20) }, /log option tag: .* more than 1048576 bytes/],
    [{ 'env-regex': 'a{1000}'.repeat(100) }, /log option env-regex: .* more than 2000 bytes/],
  ];
  for (const [options, reason] of cases) {
    it(`${Object.keys(options)} → one attribute says why, so that the log can be read`, () => {
      const { error = '', ...others } = shownAttributes(options, { ...origin, labels });
      assert.match(error, reason);
      assert.deepEqual(others, {});
    });
  }
});
