import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { parseFilters } from '../http/filters.ts';
import { type ApiEvent, eventFilterKeys, matchesEvent, stamp } from './event.ts';

describe('event filters', () => {
  const event = (type: string, action: string, id: string, attributes = {}): ApiEvent =>
    stamp({ type, action, id, attributes, scope: type === 'container' ? 'local' : 'swarm' }, 0);
  const die = event('container', 'die', 'abcdef', {
    name: 'web.1.t',
    image: 'busybox:latest',
    colour: 'red',
  });
  const update = event('service', 'update', 's1', { name: 'web' });
  const healthy = event('container', 'health_status: healthy', 'abcdef');
  const execDie = event('container', 'exec_die', 'abcdef');
  const task = event('task', 'update', 't1', { name: 'web.10', 'service.name': 'web' });

  const cases: readonly [object, ApiEvent, boolean][] = [
    [{}, die, true],
    [{ type: ['service'] }, update, true],
    [{ type: ['service'] }, die, false],
    [{ type: ['service', 'container'] }, die, true],
    [{ event: { die: true } }, die, true],
    [{ event: { start: true } }, die, false],
    [{ container: ['web.1.t'] }, die, true],
    [{ event: ['health_status'] }, healthy, true],
    [{ event: ['health_status: healthy'] }, healthy, true],
    [{ event: ['health_status: unhealthy'] }, healthy, false],
    [{ event: ['health'] }, healthy, false],
    [{ event: ['exec_'] }, execDie, false],
    [{ event: ['exec_start'] }, execDie, false],
    [{ event: ['exec_start', 'exec_'] }, execDie, true],
    [{ container: ['abc'] }, die, true],
    [{ container: ['web.'] }, die, true],
    [{ container: ['eb'] }, die, false],
    [{ service: ['we'] }, update, true],
    [{ service: ['we'] }, task, true],
    [{ task: ['web.1'] }, task, false],
    [{ label: ['colour='] }, die, false],
    [{ container: ['web.1.t'] }, update, false],
    [{ image: ['busybox'] }, die, true],
    [{ image: ['alpine'] }, die, false],
    [{ service: ['web'] }, update, true],
    [{ service: ['s1'] }, update, true],
    [{ service: ['other'] }, update, false],
    [{ node: ['web'] }, update, false],
    [{ label: ['colour=red'] }, die, true],
    [{ label: ['colour=blue'] }, die, false],
    [{ scope: ['swarm'] }, die, false],
    [{ type: ['service'], event: ['create'] }, update, false],
  ];
  for (const [json, candidate, expected] of cases) {
    const raw = JSON.stringify(json);
    test(`${raw}: ${candidate.Type} ${candidate.Action} → ${expected ? 'shown' : 'hidden'}`, () => {
      assert.equal(matchesEvent(candidate, parseFilters(raw, eventFilterKeys)), expected);
    });
  }

  test('stamp: a container → status, id and from for old clients', () => {
    assert.deepEqual(
      stamp(
        { type: 'container', action: 'die', id: 'c', attributes: { image: 'a' }, scope: 'local' },
        1_500,
      ),
      {
        status: 'die',
        id: 'c',
        from: 'a',
        Type: 'container',
        Action: 'die',
        Actor: { ID: 'c', Attributes: { image: 'a' } },
        scope: 'local',
        time: 1,
        timeNano: 1_500_000_000,
      },
    );
  });
});
