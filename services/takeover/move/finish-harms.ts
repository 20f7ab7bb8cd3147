/** Finds the harm that the end of a takeover does, and gets the operator's consent. */
import { warningLine } from '#lib/text/warning';
import type { Finding } from '#model/base/finding';
import { withSubject } from '#services/daemon/takeover/finding';
import type { NodeJson } from '#services/shared/api-types/cluster';
import { requireNothing } from '../finish.ts';
import { surveyNow } from './prepare.ts';
import { keptAdvice } from './replicas.ts';
import { readGroups } from './stored.ts';
import type { Survey, Systems } from './systems.ts';
import { readMembers } from './view.ts';

const noWayBack: Finding = {
  Kind: 'no-way-back',
  Name: '',
  Text: 'this stops and disables the Docker Engine on every node, and "shoal takeover undo" no longer works',
  Remedy: '',
  Harm: 'value',
};

/** Returns Docker's nodes. Throws if the survey lacks the answer of one. */
export async function answeringNodes(
  systems: Systems,
  survey: Survey,
): Promise<readonly NodeJson[]> {
  const nodes = await systems.docker.nodes();
  requireNothing(
    nodes.flatMap(({ ID, Description }) => {
      const reason = survey.silent.get(ID);
      return reason === undefined ? [] : `node ${Description?.Hostname ?? ID}: ${reason}`;
    }),
  );
  return nodes;
}

/** After the takeover, a new task no longer gets the anonymous volumes that it had in Docker. */
async function sayKeptAdvice(systems: Systems): Promise<void> {
  for (const { value: record } of await readGroups(systems)) {
    const members = await readMembers(systems.shoal, record.group.services);
    for (const text of members.flatMap((member) => keptAdvice(record, member)))
      systems.say(warningLine(text));
  }
}

export async function agreeToFinish(systems: Systems): Promise<void> {
  const survey = await surveyNow(systems);
  await answeringNodes(systems, survey);
  const ofNodes = survey.findings.filter(({ AtFinish }) => AtFinish).map(withSubject);
  // Every script has --yes, because `finish` always asks. So that flag must not open access.
  requireNothing(
    ofNodes.filter(({ Harm }) => Harm === 'access').map(({ Text, Remedy }) => `${Text}. ${Remedy}`),
  );
  await sayKeptAdvice(systems);
  await systems.consent([noWayBack, ...ofNodes]);
}
