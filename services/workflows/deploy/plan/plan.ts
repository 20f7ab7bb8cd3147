/**
 * The plan of a deployment or a rollback: compares what runs with what is asked for, and names the
 * data, routes and protections that would be lost, and what would not work as under Compose. Pure.
 * `repairs.ts` adds what the history tells.
 */
import { ignoredAddresses } from './fixed-addresses.ts';
import { leftData, lostBackups } from './left-data.ts';
import { nameClashes } from './names.ts';
import { isSameProgram, missingVolumes, sharedData, splitData } from './new-data.ts';
import { repeatedOneShots } from './one-shots.ts';
import { partedData } from './parted-data.ts';
import { handovers, lostRoutes, type Passage, routeGaps } from './routes.ts';
import {
  type Comparison,
  type Desired,
  type Finding,
  named,
  type Observed,
  type Situation,
} from './types.ts';
import { uncheckedData, uncheckedNames } from './unchecked.ts';

function compare(situation: Situation): Comparison {
  const { running, wanted, prunes } = situation;
  const before = running.map(({ Spec }) => Spec);
  const leftovers = before.filter(({ Name }) => !named(wanted, Name));
  return { ...situation, before, leftovers, after: [...wanted, ...(prunes ? [] : leftovers)] };
}

function leftServices({ before, leftovers, wanted, prunes, takers }: Comparison): Finding[] {
  if (!prunes) {
    return leftovers.map(({ Name }) => ({
      Kind: 'leftover',
      Harm: 'none',
      Name,
      Text: `service ${Name} is no longer in the files, and keeps running`,
      Remedy: 'Add --prune to remove it, or put it back into the file',
    }));
  }
  const isRenamed = leftovers.every((old) => wanted.some((spec) => isSameProgram(old, spec)));
  if (leftovers.length < before.length || isRenamed || takers.length > 0) return [];
  const Name = leftovers.map((spec) => spec.Name).join(', ');
  const Text = `every service of the stack is removed: ${Name}`;
  return [
    {
      Kind: 'stack-replaced',
      Harm: 'value',
      Name,
      Text,
      Remedy: 'Check that these are the files of this stack',
    },
  ];
}

const parts = [
  leftServices,
  leftData,
  sharedData,
  splitData,
  partedData,
  missingVolumes,
  lostBackups,
  lostRoutes,
  routeGaps,
  nameClashes,
  ignoredAddresses,
  repeatedOneShots,
  uncheckedData,
  uncheckedNames,
];

export function plan(situation: Situation): Finding[] {
  const now = compare(situation);
  const findings = parts.flatMap((part) => part(now));
  return [...new Map(findings.map((finding) => [finding.Text, finding])).values()];
}

export function planHandovers(observed: Observed, desired: Desired): Passage[] {
  return handovers(compare({ ...observed, ...desired, takers: [] }));
}
