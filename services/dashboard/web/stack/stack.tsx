/** One stack: its state and its tabs. */

import type { VNode } from 'preact';
import type { DeploymentsJson } from '#services/api-types/deployments';
import type { StackHistoryJson } from '#services/api-types/stacks';
import { stackHealth } from '../../model/health.ts';
import { counted } from '../../model/text.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { DataTable } from '../pages/data.tsx';
import { NetworkTable } from '../pages/networks.tsx';
import { ServiceRoutes } from '../pages/routes.tsx';
import { ServiceTable } from '../pages/services.tsx';
import { membersOf } from '../pages/stacks.tsx';
import { Volumes } from '../pages/volumes.tsx';
import { NotFound, PageHead, Pending, Tabs } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Badge } from '../parts/status.tsx';
import { Logs } from '../service/logs.tsx';
import { Deployments } from './deployments.tsx';
import { Repository, SyncAction, useFollowed } from './repository.tsx';
import { RollbackAction, stackPath } from './rollback.tsx';

const tabs = ['services', 'deployments', 'logs', 'routes', 'volumes', 'resources'];

export function StackPage({ name, tab }: { readonly name: string; readonly tab: string }): VNode {
  const { cluster } = useLive();
  const services = membersOf(cluster, 'service', name);
  const path = stackPath(name);
  // The history costs a call for each service, so only the records are polled.
  const records = useLoad(get<DeploymentsJson>, `${path}/deployments`, [cluster.managers]);
  const { value, error } = useLoad(get<StackHistoryJson>, `${path}/history`, [
    JSON.stringify(records.value?.Deployments.at(-1)),
    services.map(({ Version }) => Version).join(),
  ]);
  const repositories = useFollowed();
  const followed = repositories.value?.get(name);
  if (services.length === 0 && followed === undefined) {
    const isKnown = repositories.value ?? repositories.error;
    return isKnown ? <NotFound what={`stack "${name}"`} /> : <Pending error={undefined} />;
  }
  const shown = tabs.includes(tab) ? tab : 'services';
  const deployments = (from: number): VNode =>
    value ? (
      <Deployments stack={name} all={value.Deployments.slice(from)} />
    ) : (
      <Pending error={error} />
    );
  return (
    <>
      <PageHead
        title={name}
        badge={<Badge {...stackHealth(cluster, name)} />}
        note={`Stack of ${counted(services.length, 'service')}`}
      >
        {followed && <SyncAction followed={followed} />}
        <RollbackAction label="Roll back" stack={name} to={value?.RollbackTarget} />
      </PageHead>
      <ProblemCards problems={cluster.problems.ofStack(name)} />
      {followed && <Repository followed={followed} />}
      <Tabs label="Stack" page={href('stacks', name)} tabs={tabs} shown={shown} />
      {shown === 'services' && (
        <>
          <ServiceTable services={services} />
          {services.length > 0 && <h2>Last deployment</h2>}
          {services.length > 0 && deployments(-1)}
        </>
      )}
      {shown === 'deployments' && deployments(0)}
      {shown === 'logs' && <Logs path={path} services={services} />}
      {shown === 'routes' && <ServiceRoutes services={services} />}
      {shown === 'volumes' && <Volumes stack={name} />}
      {shown === 'resources' && (
        <>
          <NetworkTable networks={membersOf(cluster, 'network', name)} />
          <DataTable kind="secret" rows={membersOf(cluster, 'secret', name)} />
          <DataTable kind="config" rows={membersOf(cluster, 'config', name)} />
        </>
      )}
    </>
  );
}
