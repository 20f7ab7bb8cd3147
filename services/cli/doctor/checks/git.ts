/** Checks that every manager has the programs for the stacks that follow a repository. Pure. */
import { installCommandFor } from '#lib/process/packages';
import { isProgramName, programs } from '#lib/process/programs';
import { adviceOn, findingIn } from '../finding.ts';
import type { Facts, Finding } from '../types.ts';

function unchecked(hostname: string): Finding {
  const message = `manager ${hostname} does not answer, so its programs for Git were not checked`;
  return adviceOn('Swarm', message, 'run "shoal doctor" when it is back');
}

export function checkGit({ followed }: Pick<Facts, 'followed'>): Finding[] {
  return (followed?.Lacks ?? []).flatMap(({ Hostname, Programs, Silent, PackageManager }) =>
    Silent
      ? unchecked(Hostname)
      : Programs.filter(isProgramName).map((name) =>
          findingIn(
            'Swarm',
            // A repository may need only one of these two.
            name === 'sops' || name === 'age' ? 'advice' : 'problem',
            `manager ${Hostname} lacks ${name}, which it needs as the leader to ${programs[name].use}`,
            name === 'sops'
              ? 'install a release of sops in /usr/local/bin'
              : installCommandFor(PackageManager, name),
          ),
        ),
  );
}
