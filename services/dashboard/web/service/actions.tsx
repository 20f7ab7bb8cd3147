/** The buttons that change a service, and their confirmations. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import { isUnderWay } from '#services/shared/service-spec/release-text';
import type { Agreed } from '../../model/consent.ts';
import { isJob } from '../../model/health.ts';
import { counted, withoutDigest } from '../../model/text.ts';
import type { ServiceRow } from '../../overview.ts';
import { hasStatus } from '../data/api.ts';
import { findImage, restart, scale, setImage, type Warnings } from '../data/changes.ts';
import { Action, type Closable, Confirm } from '../parts/dialog.tsx';
import type { OfService } from '../parts/status.tsx';
import { RollbackDialog } from './history.tsx';

function scaleEffect(from: number, to: number): string {
  if (!Number.isSafeInteger(to) || to < 0) return 'Enter a whole number, 0 or more.';
  if (to === from) return `The service has ${counted(from, 'replica')} now.`;
  if (to === 0) return 'This stops every task of the service.';
  return `This ${to > from ? 'starts' : 'stops'} ${counted(Math.abs(to - from), 'task')}.`;
}

function ScaleDialog({ service: { ID, Name, Replicas }, onClose }: OfService & Closable): VNode {
  const [text, setText] = useState(String(Replicas));
  const count = Number.parseFloat(text);
  return (
    <Confirm
      title={`Scale ${Name}`}
      verb="Scale"
      isDanger={count === 0}
      isDisabled={count === Replicas}
      command={`shoal service scale ${Name}=${text}`}
      run={(agreed) => scale(ID, count, agreed)}
      onClose={onClose}
    >
      <label class="field">
        Replicas
        <input
          type="number"
          min={0}
          required
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <p>{scaleEffect(Replicas ?? 0, count)}</p>
    </Confirm>
  );
}

function replaceEffect(service: ServiceRow): string {
  if (service.Schedule !== '') return 'The next run of the job uses this image.';
  return isJob(service)
    ? 'The job runs again with this image.'
    : "Tasks are replaced at the pace of the service's update settings.";
}

/** An image that cannot be found takes a second confirmation: it is often a typing error. */
function UpdateDialog({ service, onClose }: OfService & Closable): VNode {
  const [image, setText] = useState(withoutDigest(service.Image));
  const [missing, setMissing] = useState<string | undefined>(undefined);
  const isMissing = image === missing;
  const run = async (agreed: Agreed): Promise<Warnings> => {
    const found = await findImage(image).catch((error: unknown) => {
      if (hasStatus(error, 0, 400)) throw error;
      if (isMissing) return undefined;
      setMissing(image);
      throw new Error(`${image} was not found, or needs a login: ${messageOf(error)}`);
    });
    return setImage(service.ID, image, found, agreed);
  };
  return (
    <Confirm
      title={`Update ${service.Name}`}
      verb={isMissing ? 'Update anyway' : 'Update'}
      isDanger={isMissing}
      command={`shoal service update --image ${image} ${service.Name}`}
      run={run}
      onClose={onClose}
    >
      <label class="field">
        Image
        <input
          required
          spellcheck={false}
          autocapitalize="off"
          value={image}
          onInput={(event) => setText(event.currentTarget.value.trim())}
        />
      </label>
      <p>{replaceEffect(service)}</p>
    </Confirm>
  );
}

export function ServiceActions({ service }: OfService): VNode {
  const { ID, Name, Mode, Autoscale } = service;
  const again = isJob(service) ? 'Run' : 'Restart';
  return (
    <>
      {Mode === 'replicated' && Autoscale === null && (
        <Action
          label="Scale"
          shortcut="s"
          dialog={(close) => <ScaleDialog service={service} onClose={close} />}
        />
      )}
      <Action
        label="Update"
        shortcut="u"
        dialog={(close) => <UpdateDialog service={service} onClose={close} />}
      />
      <Action
        label={again}
        dialog={(close) => (
          <Confirm
            title={`${again} ${Name}?`}
            verb={again}
            command={`shoal service update --force ${Name}`}
            run={(agreed) => restart(ID, agreed)}
            onClose={close}
          >
            <p>{isJob(service) ? 'A new run of the job starts now.' : replaceEffect(service)}</p>
          </Confirm>
        )}
      />
      {!isUnderWay(service.Release) && (
        <Action
          label="Roll back"
          shortcut="b"
          dialog={(close) => <RollbackDialog service={service} onClose={close} />}
        />
      )}
    </>
  );
}
