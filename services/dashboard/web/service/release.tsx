/** The release of a service while it is under way: its steps, its figures, promote and abort. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { ReleaseJson } from '#services/shared/api-types/edge';
import { figuresText } from '#services/shared/service-spec/release-text';
import { promoteEffect, stagesOf } from '../../model/routes.ts';
import { withoutDigest } from '../../model/text.ts';
import { post } from '../data/api.ts';
import { abort } from '../data/changes.ts';
import { useLive } from '../data/live.ts';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import { Age, Badge, type OfService } from '../parts/status.tsx';

interface ReleaseProps extends OfService {
  readonly release: ReleaseJson;
}

/** The dialogs act on the release as it was when they opened. The API refuses if it has moved on. */
function PromoteDialog({ service, release, onClose }: ReleaseProps & Closable): VNode {
  const [seen] = useState(release);
  const step = seen.State === 'holding' ? `&step=${seen.Step}` : '';
  const path = `/shoal/v1/services/${service.ID}/promote?revision=${seen.Revision}${step}`;
  return (
    <Confirm
      title={`Promote revision ${seen.Revision} of ${service.Name}?`}
      verb="Promote"
      command={`shoal service promote ${service.Name}`}
      run={() => post(path).then(() => [])}
      onClose={onClose}
    >
      <p>{promoteEffect(seen)}</p>
    </Confirm>
  );
}

function AbortDialog({ service, release, onClose }: ReleaseProps & Closable): VNode {
  const [{ Revision, StableRevision }] = useState(release);
  return (
    <Confirm
      title={`Abort revision ${Revision} of ${service.Name}?`}
      verb="Abort"
      isDanger
      command={`shoal service abort ${service.Name}`}
      run={(agreed) => abort(service.ID, Revision, agreed)}
      onClose={onClose}
    >
      <p>The service returns to revision {StableRevision}, and the new tasks stop.</p>
    </Confirm>
  );
}

function Sides({ service, release }: ReleaseProps): VNode {
  const { Percent, Verdict } = release;
  const sides = [
    ['Stable', release.StableImage ?? '', 100 - Percent, Verdict?.Stable, 'outdated'],
    ['Canary', service.Image, Percent, Verdict?.Canary, 'running'],
  ] as const;
  return (
    <>
      <span class="bar">
        {sides.map(([name, , percent, , phase]) => (
          <i key={name} class={phase} style={{ width: `${percent}%` }} />
        ))}
      </span>
      <div class="row spread sides">
        {sides.map(([name, image, percent, figures]) => (
          <div key={name}>
            <b>
              {name} {percent}%
            </b>{' '}
            <code title={image}>{withoutDigest(image)}</code>
            {figures && <p class="detail">{figuresText(figures)}</p>}
          </div>
        ))}
      </div>
    </>
  );
}

export function Release(props: ReleaseProps): VNode {
  const { user } = useLive();
  const { Revision, State, StepStartedAt, KeepsOldTasks, Message } = props.release;
  const isSideBySide = State === 'holding' || KeepsOldTasks === true;
  return (
    <section class="card column release" aria-label="Release">
      <div class="row spread">
        <h2>Release of revision {Revision}</h2>
        {user.Role !== 'viewer' && (
          <div class="row">
            {isSideBySide && (
              <Action
                label="Promote"
                dialog={(close) => <PromoteDialog {...props} onClose={close} />}
              />
            )}
            <Action label="Abort" dialog={(close) => <AbortDialog {...props} onClose={close} />} />
          </div>
        )}
      </div>
      <ol class="row" aria-label="Steps">
        {stagesOf(props.release).map((stage) => (
          <li key={stage.label} aria-current={stage.tone === 'busy' ? 'step' : undefined}>
            <Badge {...stage} />
          </li>
        ))}
        {isSideBySide && StepStartedAt && (
          <li class="muted">
            step began <Age ms={Date.parse(StepStartedAt)} />
          </li>
        )}
      </ol>
      {isSideBySide && <Sides {...props} />}
      {Message && <p class="message">{Message}</p>}
    </section>
  );
}
