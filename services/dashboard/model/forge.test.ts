import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitUrl } from './forge.ts';

test('commitUrl: HTTP, or ssh to a public forge → the page, without a login', () => {
  for (const [repository, folder] of Object.entries({
    'https://ann:token@git.example.com:3000/a/b.git/': 'https://git.example.com:3000/a/b/commit',
    'git@github.com:a/b.git': 'https://github.com/a/b/commit',
    'ssh://git@gitlab.com:22/a/b/c': 'https://gitlab.com/a/b/c/commit',
    'git@bitbucket.org:a/b.git': 'https://bitbucket.org/a/b/commits',
  })) {
    assert.equal(commitUrl(repository, '3f9c2ab'), `${folder}/3f9c2ab`);
  }
});

test('commitUrl: another URL, or a name that is no commit → no link', () => {
  for (const url of ['', 'https://', 'javascript:1', 'git@github.com.example.com:a/b'])
    assert.equal(commitUrl(url, '3f9c2ab'), undefined);
  assert.equal(commitUrl('https://example.com/a', '3f9c2ab-dirty'), undefined);
});
