import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { applyMode, parseMode } from './modes.ts';

describe('--chmod', () => {
  test('numbers and changes → the modes that BuildKit gives a file, a program and a directory', () => {
    const cases = {
      '0640': '640 640 640',
      '+x': '755 751 711',
      'u=rwX,go=rX,o-r': '640 751 751',
      'go+w': '666 772 722',
      'g+s,a+t,u-w': '3444 3550 3500',
      'g=u,o=': '660 770 770',
      'u+x-w': '544 550 500',
    };
    for (const [text, wanted] of Object.entries(cases)) {
      const found = [0o644, 0o750, 0o700].map((mode, at) =>
        applyMode(parseMode(text), mode, at === 2),
      );
      assert.equal(found.map((mode) => mode.toString(8)).join(' '), wanted, text);
    }
  });

  test('other texts → refused', () => {
    for (const text of ['17777', '8', 'x', 'u', 'u+x,', 'z+x', '+q']) {
      assert.throws(() => parseMode(text), /want an octal number/, text);
    }
  });
});
