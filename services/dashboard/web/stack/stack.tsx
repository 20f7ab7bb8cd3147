/** One stack: its state and its tabs. */

import type { VNode } from 'preact';
import { omittedMounts } from '../../model/backups.ts';
import { isUnderWay, latest, withId } from '../../model/deployments.ts';
import { stackHealth } from '../../model/health.ts';
import { isOfCommit } from '../../model/problems.ts';
import { counted } from '../../model/text.ts';
import { volumesOfStack } from '../../model/volumes.ts';
import type { ServiceRow } from '../../overview.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { DataTable } from '../pages/data.tsx';
import { NetworkTable } from '../pages/networks.tsx';
import { ServiceRoutes } from '../pages/routes.tsx';
import { ServiceTable } from '../pages/services.tsx';
import { membersOf } from '../pages/stacks.tsx';
import { Volumes } from '../pages/volumes.tsx';
import { backupFact, useBackups } from '../parts/backups.tsx';
import { CopyOf, useCopies } from '../parts/copies.tsx';
import { Facts, PageHead, Pending, Tabs } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Badge } from '../parts/status.tsx';
import { Logs, Missing } from '../service/logs.tsx';
import { SyncActions } from './actions.tsx';
import { type OfStack, type Stack, stackPath, useFollowed, useHistory } from './data.ts';
import { Deployments } from './deployments.tsx';
import { DeploymentLog } from './log.tsx';
import { Repository } from './repository.tsx';
import { RollbackAction } from './rollback.tsx';

const tabs = ['services', 'deployments', 'logs', 'routes', 'volumes', 'resources'];

/** All deployments, or the one with `id` and its log. */
function DeploymentsTab({ stack, id }: OfStack & { readonly id: string }): VNode {
  if (id === '') return <Deployments stack={stack} of={stack.history} />;
  const rows = withId(stack.history, id);
  return (
    <>
      <Deployments stack={stack} of={rows} isAboveLog />
      {rows[0]?.ID && (
        <DeploymentLog stack={stack.name} id={rows[0].ID} isUnderWay={rows.some(isUnderWay)} />
      )}
    </>
  );
}

function useBackupFact(stack: string, services: readonly ServiceRow[]): VNode | undefined {
  const { cluster } = useLive();
  const { Volumes: all, Omissions } = useBackups();
  const mounts = omittedMounts(Omissions, services);
  const page = href('stacks', stack, 'volumes');
  return backupFact(cluster.problems, volumesOfStack(cluster, stack, all), mounts, page);
}

interface Props {
  readonly name: string;
  readonly tab: string;
  readonly deploymentId: string;
}

export function StackPage({ name, tab, deploymentId }: Props): VNode {
  const { cluster } = useLive();
  const services = membersOf(cluster, 'service', name);
  const { value, error } = useHistory(name, services);
  const repositories = useFollowed();
  const backups = useBackupFact(name, services);
  const path = stackPath(name);
  const copy = useCopies().get(name);
  const followed = repositories.value?.get(name);
  const stack: Stack = { name, followed, history: value?.Deployments ?? [] };
  if (services.length + stack.history.length === 0 && followed === undefined) {
    const isKnown = (repositories.value ?? repositories.error) && (value ?? error);
    if (!isKnown) return <Pending error={undefined} />;
    return <Missing kind="stack" name={name} path={path} />;
  }
  const shown = tabs.includes(tab) ? tab : 'services';
  const pending = value === undefined && <Pending error={error} />;
  const undeployed = followed?.Retryable ? followed.DeploymentID : undefined;
  // The row of the commit says the same.
  const problems = cluster.problems.ofStack(name).filter((one) => !isOfCommit(one));
  return (
    <>
      <PageHead
        title={name}
        badge={<Badge {...stackHealth(cluster, name)} />}
        note={`Stack of ${counted(services.length, 'service')}`}
      >
        <SyncActions stack={stack} />
        <RollbackAction label="Roll back" stack={stack} to={value?.RollbackTarget} />
      </PageHead>
      <ProblemCards problems={problems} />
      {followed && <Repository stack={stack} followed={followed} />}
      {copy && <Facts of={{ 'Copy of': <CopyOf copy={copy} /> }} />}
      {!copy && backups && <Facts of={{ Backups: backups }} />}
      <Tabs label="Stack" page={href('stacks', name)} tabs={tabs} shown={shown} />
      {shown === 'services' && (
        <>
          {services.length > 0 && <ServiceTable services={services} />}
          <h2>{stack.history.some(isUnderWay) ? 'Under way' : 'Last deployment'}</h2>
          {pending || <Deployments stack={stack} of={latest(stack.history, undeployed)} />}
        </>
      )}
      {shown === 'deployments' && (pending || <DeploymentsTab stack={stack} id={deploymentId} />)}
      {shown === 'logs' && (
        <Logs page={href('stacks', name, 'logs')} path={path} live={{ path, services }} />
      )}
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
