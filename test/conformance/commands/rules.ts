/**
 * How Shoal's messages differ from those of the recorded Docker Engine everywhere. Differences of
 * single commands are in `differences.txt`.
 */
import type { Result } from './transcript.ts';

/** A line of Docker and the line of Shoal in the same place. */
type Lines = readonly [docker: string, shoal: string];

export interface Rule {
  readonly reason: string;
  /** Removes the difference from the two lines. */
  readonly apply: (lines: Lines) => Lines;
}

const ofDocker =
  (pattern: RegExp, by = '') =>
  ([docker, shoal]: Lines): Lines => [docker.replace(pattern, by), shoal];

/** Applied in this order. */
export const rules: readonly Rule[] = [
  {
    reason: 'the code of an internal call says nothing to a user',
    apply: ofDocker(/rpc error: code = \w+ desc = /),
  },
  {
    reason: 'the path of the field says more than the name of its message',
    apply: ofDocker(/(?<=daemon: )(?:ContainerSpec|EndpointSpec|TaskSpec): /),
  },
  {
    reason: 'newer engines write filters in lower case',
    apply: ofDocker(/(?<=daemon: )Invalid (?=filter|desired-state filter)/, 'invalid '),
  },
  {
    reason: 'the path of the refused field follows the message',
    apply: ([docker, shoal]) => [docker, shoal.replace(/ \([A-Z][\w.[\]]+\)$/, '')],
  },
  {
    reason: 'an image that only nodes have is pinned like one of a registry',
    apply: ([docker, shoal]) => [
      docker,
      shoal.replace(
        /(?<=whoami:\d)@<digest>|,?"Platforms":\[\{"Architecture":"\w+","OS":"linux"\}\]/g,
        '',
      ),
    ],
  },
  {
    reason: 'a message goes on where Docker says nothing more, such as what to do',
    apply: ([docker, shoal]) => {
      const goesOn = docker.includes('from daemon: ') && shoal.startsWith(docker);
      return [
        docker,
        goesOn && /^(?:[:,] | as )/.test(shoal.slice(docker.length)) ? docker : shoal,
      ];
    },
  },
];

function areSameLines(
  docker: readonly string[],
  shoal: readonly string[],
  active: readonly Rule[],
): boolean {
  if (docker.length !== shoal.length) return false;
  return docker.every((line, index) => {
    const lines: Lines = [line, shoal[index] ?? ''];
    const [left, right] = active.reduce((pair, { apply }) => apply(pair), lines);
    return left === right;
  });
}

/** Whether both results are equal once the rules are applied. */
export function isSame(docker: Result, shoal: Result, active: readonly Rule[]): boolean {
  return (
    docker.code === shoal.code &&
    areSameLines(docker.stdout, shoal.stdout, active) &&
    areSameLines(docker.stderr, shoal.stderr, active)
  );
}

/** The rules without which the two results would differ. */
export function neededRules(docker: Result, shoal: Result): readonly Rule[] {
  if (isSame(docker, shoal, []) || !isSame(docker, shoal, rules)) return [];
  return rules.filter((rule) => {
    const others = rules.filter((other) => other !== rule);
    return !isSame(docker, shoal, others);
  });
}
