import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { betterOf, renderComparison } from './comparison.ts';
import { valueAtLeast } from './goal.ts';
import type { Column, Metric } from './report.ts';

function metric(id: string, unit = 's'): Metric {
  return { id, what: id, unit };
}

function column(title: string, samples: Readonly<Record<string, readonly number[]>>): Column {
  return { title, samples: new Map(Object.entries(samples)) };
}

describe('comparison', () => {
  test('direction → from the goal, else from the unit', () => {
    assert.equal(betterOf({ ...metric('a', '×'), goal: valueAtLeast(1) }), 'higher');
    for (const unit of ['/s', 'MB/s', 'entries/CPU s']) {
      assert.equal(betterOf(metric('a', unit)), 'higher', unit);
    }
    for (const unit of ['s', 'ms/s', 'CPU s', 'ms/MB', 'MB', '']) {
      assert.equal(betterOf(metric('a', unit)), 'lower', unit);
    }
  });

  test('rows of each kind → their marks, and the worse ones in the last line', () => {
    const [low, high] = [
      [1, 2, 3],
      [4, 5, 6],
    ];
    const text = renderComparison({
      metrics: [
        ...['time', 'added', 'dropped', 'once', 'unmeasured'].map((id) => metric(id)),
        metric('rate', '/s'),
        { ...metric('bare'), isControl: true },
      ],
      own: column('new', { time: high, rate: high, bare: high, added: [1], once: [2] }),
      old: column('old', { time: low, rate: low, bare: low, dropped: [1], once: [1] }),
    });
    assert.equal(
      text,
      [
        'what     unit                   new                   old  ratio',
        '-------  ----  --------------------  --------------------  -----  --------------',
        'time     s     5.00 [4.00-6.00] k=3  2.00 [1.00-3.00] k=3  2.50×           WORSE',
        'added    s                     1.00                     -               only new',
        'dropped  s                        -                  1.00               only old',
        'once     s                     2.00                  1.00  2.00×  too few rounds',
        'rate     /s    5.00 [4.00-6.00] k=3  2.00 [1.00-3.00] k=3  2.50×          better',
        'bare     s     5.00 [4.00-6.00] k=3  2.00 [1.00-3.00] k=3  2.50×         control',
        '',
        'worse than old beyond noise: time; too few rounds to tell for 1; only one build has 2',
        '',
      ].join('\n'),
    );
  });
});
