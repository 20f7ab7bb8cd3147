import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { chanceOfAtMost, changeOf } from './regression.ts';

describe('regression', () => {
  test('every round is behind → worse or better, as the direction says', () => {
    assert.equal(changeOf([12, 13, 14], [9, 10, 11], 'lower'), 'worse');
    assert.equal(changeOf([12, 13, 14], [9, 10, 11], 'higher'), 'better');
    assert.equal(changeOf([9, 10, 11], [12, 13, 14], 'higher'), 'worse');
    assert.equal(changeOf([9, 10, 11], [12, 13, 14], 'lower'), 'better');
  });

  test('medians within a tenth → same, even if every round is behind', () => {
    assert.equal(changeOf([108, 109, 110], [99, 100, 101], 'lower'), 'same');
    assert.equal(changeOf([0, 0, 0], [0, 0, 0], 'lower'), 'same');
  });

  test('three rounds that overlap or tie → noisy', () => {
    assert.equal(changeOf([10.5, 13, 14], [9, 10, 11], 'lower'), 'noisy');
    assert.equal(changeOf([11, 13, 14], [9, 10, 11], 'lower'), 'noisy');
  });

  test('seven rounds with one outlier → still worse', () => {
    const own = [1, 20, 21, 22, 23, 24, 25];
    assert.equal(changeOf(own, [10, 11, 12, 13, 14, 15, 16], 'lower'), 'worse');
  });

  test('a count that was zero → worse', () => {
    assert.equal(changeOf([1, 1, 2], [0, 0, 0], 'lower'), 'worse');
  });

  test('two rounds on one side → too few', () => {
    assert.equal(changeOf([20, 21], [9, 10, 11], 'lower'), 'too few rounds');
  });

  test('chance → the share of all orders of the rounds with at most so many wins', () => {
    const winsOfOrders = (first: number, second: number): number[] =>
      first === 0 || second === 0
        ? [0]
        : [
            ...winsOfOrders(first, second - 1),
            ...winsOfOrders(first - 1, second).map((wins) => wins + second),
          ];
    const orders = winsOfOrders(4, 5);
    assert.equal(orders.length, 126);
    for (let wins = 0; wins <= 20; wins++) {
      const share: number = orders.filter((each) => each <= wins).length / orders.length;
      assert.ok(Math.abs(chanceOfAtMost(wins, 4, 5) - share) < 1e-12, `${wins} wins`);
    }
  });
});
