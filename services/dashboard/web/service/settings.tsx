/** The settings of a service. */
import type { VNode } from 'preact';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { type SettingsGroup, settingsOf } from '../../model/settings.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Pending } from '../parts/layout.tsx';
import type { OfService } from '../parts/status.tsx';

function Group({ title, group }: { readonly title: string; readonly group: SettingsGroup }): VNode {
  const set = Object.entries(group).filter(([, lines]) => lines.length > 0);
  return (
    <section class="card">
      <h2>{title}</h2>
      {set.length === 0 && <p class="muted">Nothing is set.</p>}
      <dl>
        {set.map(([name, lines]) => (
          <div key={name}>
            <dt class="muted">{name}</dt>
            <dd>
              {lines.map((line, at) => (
                <code key={at}>{line}</code>
              ))}
            </dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

export function Settings({ service }: OfService): VNode {
  const { cluster } = useLive();
  const path = `/services/${service.ID}?insertDefaults=true`;
  const { value, error } = useLoad(get<ServiceJson>, path, [service.Version]);
  if (value === undefined) return <Pending error={error} />;
  const groups = settingsOf(value, (id) => cluster.nameOf('network', id));
  return (
    <div class="settings">
      {Object.entries(groups).map(([title, group]) => (
        <Group key={title} title={title} group={group} />
      ))}
    </div>
  );
}
