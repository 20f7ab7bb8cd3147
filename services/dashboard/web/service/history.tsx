/** The revisions of a service, and the rollback to one of them. */

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type {
  FieldChangeJson,
  RevisionJson,
  RollbackJson,
} from '#services/shared/api-types/history';
import { releaseLines } from '#services/shared/service-spec/release-text';
import { capitalized, shortDigest } from '../../model/text.ts';
import { get, post } from '../data/api.ts';
import { rollBack, rollbackPath } from '../data/changes.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import { Checkbox, Notice, Pending } from '../parts/layout.tsx';
import { Age, Badge, type OfService } from '../parts/status.tsx';

const causes: Readonly<Record<RevisionJson['Cause'], string>> = {
  create: 'Created',
  update: 'Updated',
  scale: 'Scaled',
  rollback: 'Rolled back',
  'auto-rollback': 'Rolled back automatically',
};

export function Changes({ changes }: { readonly changes: readonly FieldChangeJson[] }): VNode {
  return (
    <ul class="changes">
      {changes.map(({ Field, Kind, Old, New }) => (
        <li key={`${Field} ${Old} ${New}`}>
          <span>{Field}</span>
          <span>
            {Old !== undefined && <del>{shortDigest(Old)}</del>}
            {Old !== undefined && New !== undefined && ' → '}
            {New !== undefined && <ins>{shortDigest(New)}</ins>}
            {(Old ?? New) === undefined && <span class="muted">{Kind} (value not shown)</span>}
          </span>
        </li>
      ))}
    </ul>
  );
}

export function RevisionChanges(
  revision: Pick<RevisionJson, 'Cause' | 'Changes' | 'Image'>,
): VNode {
  if (revision.Cause === 'create' || revision.Changes === null)
    return <code>{shortDigest(revision.Image)}</code>;
  return <Changes changes={revision.Changes} />;
}

function RollbackPlan({ plan }: { readonly plan: RollbackJson }): VNode {
  const { Changes: changes, Warnings = [] } = plan;
  const isRestart = changes.length > 0 && changes.every(({ Field }) => Field === 'ForceUpdate');
  return (
    <>
      <Notice tone="warn">{Warnings.map(capitalized).join('\n')}</Notice>
      {isRestart ? (
        <p>
          This only undoes a restart: the tasks are replaced once more, with the same settings. To
          go further back, restore a revision under History.
        </p>
      ) : (
        <Changes changes={changes} />
      )}
      {changes.length === 0 && <p>This changes nothing.</p>}
    </>
  );
}

/** Without `to`, it offers the last revision that has worked, or says why there is none. */
export function RollbackDialog({
  service,
  to,
  onClose,
}: OfService & Closable & { readonly to?: number }): VNode {
  const [keepsReplicas, setKeepsReplicas] = useState(false);
  const { ID, Name, Version } = service;
  const path = rollbackPath(ID, to, keepsReplicas);
  const preview = `${path}&dryRun=1`;
  const { value, error } = useLoad((dryRun) => post<RollbackJson>(dryRun), preview, [Version]);
  const revision = to ?? value?.Revision;
  const scales = keepsReplicas || value?.Changes.some(({ Field }) => /\bReplicas$/.test(Field));
  const flags = to === undefined ? '' : `--to ${to} ${keepsReplicas ? '--keep-replicas ' : ''}`;
  return (
    <Confirm
      title={`Roll back ${Name}${revision ? ` to revision ${revision}` : ''}?`}
      verb="Roll back"
      isDanger={Boolean(value?.Warnings?.length)}
      isDisabled={value === undefined}
      onClose={onClose}
      command={`shoal service rollback ${flags}${Name}`}
      run={(agreed) => rollBack(ID, path, revision, agreed)}
    >
      {value === undefined ? <Pending error={error} /> : <RollbackPlan plan={value} />}
      {scales && to !== undefined && (
        <Checkbox checked={keepsReplicas} onChange={setKeepsReplicas}>
          Keep the current number of replicas
        </Checkbox>
      )}
    </Confirm>
  );
}

function Revision({ service, revision }: OfService & { readonly revision: RevisionJson }): VNode {
  const { user } = useLive();
  const { Revision: number, Cause, Restored, Actor, CreatedAt, Current } = revision;
  return (
    <li>
      <span class="number" title="Revision">
        {number}
      </span>
      <div class="column">
        <div class="row spread">
          <span>
            <b>
              {causes[Cause]}
              {Restored !== undefined && ` to revision ${Restored}`}
            </b>{' '}
            <span class="muted">
              {CreatedAt && <Age ms={Date.parse(CreatedAt)} />}
              {Actor && ` by ${Actor}`}
            </span>
          </span>
          {Current && <Badge label="Current" tone="busy" />}
          {!Current && user.Role !== 'viewer' && (
            <Action
              label="Restore"
              dialog={(close) => <RollbackDialog service={service} to={number} onClose={close} />}
            />
          )}
        </div>
        <RevisionChanges {...revision} />
        <Notice tone="warn">{revision.Release?.State === 'aborted' ? '' : revision.Message}</Notice>
        <Notice tone={revision.Release?.State === 'aborted' ? 'warn' : 'idle'}>
          {releaseLines(revision.Release).join('\n')}
        </Notice>
      </div>
    </li>
  );
}

export function History({ service }: OfService): VNode {
  const { value, error } = useLoad(
    get<RevisionJson[]>,
    `/shoal/v1/services/${service.ID}/history`,
    [service.Version],
  );
  if (value === undefined) return <Pending error={error} />;
  return (
    <ol class="card history">
      {value.toReversed().map((each) => (
        <Revision key={each.Revision} service={service} revision={each} />
      ))}
    </ol>
  );
}
