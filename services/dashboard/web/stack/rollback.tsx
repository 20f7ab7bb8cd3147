/** Shows the plan for the rollback of a stack, and lets the daemon carry it out. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { RollbackPlanJson } from '#services/shared/api-types/stacks';
import { isUnderWay } from '../../model/deployments.ts';
import { capitalized, shellText } from '../../model/text.ts';
import { post } from '../data/api.ts';
import type { Warnings } from '../data/changes.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import { Checkbox, Facts, Notice, Pending } from '../parts/layout.tsx';
import { Changes } from '../service/history.tsx';
import { CommitLine } from './commit.tsx';
import { type OfStack, stackPath } from './data.ts';

const options = [
  { name: 'prune', flag: '--prune', text: 'Remove services that were added since' },
  { name: 'runJobs', flag: '--run-jobs', text: 'Return jobs, which runs them again' },
  { name: 'skipRemoved', flag: '--skip-removed', text: 'Go on without removed services' },
  { name: 'replaceMissing', flag: '--replace-missing', text: 'Find removed objects by name' },
];

interface Target extends OfStack {
  readonly to: number | undefined;
}

/** The commits that the stack leaves and returns to, and what the rollback means for others. */
function Course({ stack, to }: Target): VNode {
  const { history, followed } = stack;
  const from = followed?.RunningCommit || history.findLast((one) => one.Deployment)?.Commit;
  const target = history.find((one) => one.Deployment === to)?.Commit;
  return (
    <>
      {(from || target) && (
        <Facts
          of={{
            From: from && <CommitLine stack={stack} commit={from} />,
            To: target ? <CommitLine stack={stack} commit={target} /> : `Deployment ${to}`,
          }}
        />
      )}
      {followed && (
        <p>
          Also run <code>git revert</code> in the repository, or a later commit can bring back what
          you undo.
        </p>
      )}
    </>
  );
}

/** After a rollback, the usual target is the deployment that the stack has returned to. */
function Further({ stack, to, onClose }: Target & Closable): VNode {
  return (
    <p>
      This changes nothing: the services are as deployment {to} left them. To go further back, use
      Restore on an earlier one under{' '}
      <a href={href('stacks', stack.name, 'deployments')} onClick={onClose}>
        Deployments
      </a>
      .
    </p>
  );
}

function Plan({ plan }: { readonly plan: RollbackPlanJson }): VNode {
  return (
    <>
      <Notice tone="warn">{plan.Warnings.map(capitalized).join('\n')}</Notice>
      {plan.Steps.map((step) => (
        <div key={`${step.Action} ${step.Name}`} class="step">
          {capitalized(step.Action)} {step.Kind} <b>{step.Name}</b>
          <Changes changes={step.Changes ?? []} />
        </div>
      ))}
      <Notice tone="idle">{plan.Notes.map(capitalized).join('\n')}</Notice>
    </>
  );
}

function RollbackDialog({ stack, to: offered, onClose }: Target & Closable): VNode {
  // Neither the target nor the plan may change while the user reads them.
  const [to] = useState(offered);
  const [attempts, setAttempts] = useState(0);
  const [checked, setChecked] = useState<Readonly<Record<string, boolean>>>({});
  const chosen = options.filter(({ name }) => checked[name]);
  const path = `${stackPath(stack.name)}/rollback`;
  const query = `to=${to}${chosen.map(({ name }) => `&${name}=1`).join('')}`;
  const { value, error } = useLoad((url) => post<RollbackPlanJson>(url), `${path}/plan?${query}`, [
    attempts,
  ]);
  const endsOther = Boolean(value?.Steps.length) && stack.history.some(isUnderWay);
  const isThere = value?.Steps.length === 0;
  const run = async (): Promise<Warnings> => {
    await post(`${path}?${query}&plan=${value?.ID}`).finally(() => setAttempts(attempts + 1));
    location.assign(href('stacks', stack.name, 'deployments'));
    return [];
  };
  return (
    <Confirm
      title={`Roll back ${stack.name} to deployment ${to}?`}
      verb="Roll back"
      isDanger={Boolean(value?.Warnings.length)}
      isDisabled={!value?.Steps.length}
      onClose={onClose}
      command={`shoal stack rollback --to ${to} ${shellText([...chosen.map(({ flag }) => flag), stack.name])}`}
      run={run}
    >
      {isThere ? (
        <Further stack={stack} to={to} onClose={onClose} />
      ) : (
        <Course stack={stack} to={to} />
      )}
      <Notice tone="warn">{endsOther && 'This ends the deployment that is under way.'}</Notice>
      {value === undefined ? <Pending error={error} /> : <Plan plan={value} />}
      <details>
        <summary>Options</summary>
        {options.map(({ name, flag, text }) => (
          <Checkbox
            key={name}
            checked={checked[name] === true}
            onChange={(isOn) => setChecked({ ...checked, [name]: isOn })}
          >
            {text} ({flag})
          </Checkbox>
        ))}
      </details>
    </Confirm>
  );
}

/** Draws nothing for a viewer, or without a target. */
export function RollbackAction({
  label,
  ...target
}: Target & { readonly label: string }): VNode | null {
  if (useLive().user.Role === 'viewer' || target.to === undefined) return null;
  return (
    <Action label={label} dialog={(close) => <RollbackDialog {...target} onClose={close} />} />
  );
}
