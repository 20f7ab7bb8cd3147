/** One service: its state, what keeps it from running, and its tabs. */
import type { VNode } from 'preact';
import { isUnderWay } from '#services/shared/service-spec/release-text';
import { omittedMounts, volumesOfServices } from '../../model/backups.ts';
import { rollbackText, serviceHealth } from '../../model/health.ts';
import { withoutDigest } from '../../model/text.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { RouteLinks, ServiceRoutes } from '../pages/routes.tsx';
import { modeText } from '../pages/services.tsx';
import { backupFact, useBackups } from '../parts/backups.tsx';
import { DrillTable, SourceOf } from '../parts/copies.tsx';
import { DayCharts } from '../parts/day-charts.tsx';
import { Facts, Notice, PageHead, Tabs } from '../parts/layout.tsx';
import { ProblemCards } from '../parts/problem-list.tsx';
import { Badge, Due, type OfService, Progress } from '../parts/status.tsx';
import { TaskTable } from '../parts/task-table.tsx';
import { ServiceActions } from './actions.tsx';
import { History } from './history.tsx';
import { Missing, ServiceLogs } from './logs.tsx';
import { Reasons } from './reasons.tsx';
import { Release } from './release.tsx';
import { Settings } from './settings.tsx';
import { TerminalTab } from './terminal.tsx';
import { Usage } from './usage.tsx';

const tabs = ['tasks', 'logs', 'history', 'usage', 'terminal', 'settings', 'routes'];
/** The tasks of a drill belong to a copy. */
const drillTabs = ['result', 'history', 'settings'];

function DrillResult({ service }: OfService): VNode {
  return (
    <DrillTable drills={useBackups().Drills.filter(({ Service }) => Service === service.Name)} />
  );
}

function ServiceFacts({ service }: OfService): VNode {
  const { cluster } = useLive();
  const { Image, Stack, Schedule, NextRun, Ports, Routes, Uses } = service;
  const { Volumes, Omissions } = useBackups();
  const used = (kind: 'network' | 'secret' | 'config'): string =>
    Uses.flatMap((id) => cluster.rows[kind].get(id)?.Name ?? []).join(', ');
  return (
    <Facts
      of={{
        Tasks: <Progress service={service} />,
        Image: <code title={Image}>{withoutDigest(Image)}</code>,
        Mode: modeText(service),
        'Last scaled': service.Autoscale?.Reason,
        Schedule,
        'Next run': NextRun && <Due ms={NextRun} />,
        Stack: Stack && <a href={href('stacks', Stack)}>{Stack}</a>,
        'Copy of': service.InCopy && <SourceOf stack={Stack} />,
        Ports: Ports.join(', '),
        Routes: Routes && <RouteLinks routes={Routes} />,
        Backups: backupFact(
          cluster.problems,
          volumesOfServices(Volumes, [service]),
          omittedMounts(Omissions, [service]),
        ),
        Networks: used('network'),
        Secrets: used('secret'),
        Configs: used('config'),
      }}
    />
  );
}

interface ServicePageProps {
  readonly name: string;
  readonly tab: string;
  /** The task for the logs or the terminal; may be empty. */
  readonly taskId: string;
}

export function ServicePage({ name, tab, taskId }: ServicePageProps): VNode {
  const { cluster, user } = useLive();
  const service = cluster.list('service').find(({ Name }) => Name === name);
  if (service === undefined)
    return <Missing kind="service" name={name} path={`/services/${encodeURIComponent(name)}`} />;
  const health = serviceHealth(cluster, service);
  const { Release: release } = service;
  const offered = (service.IsDrill ? drillTabs : tabs)
    .filter((each) => each !== 'terminal' || user.Role !== 'viewer')
    .filter((each) => each !== 'routes' || service.Routes !== undefined);
  const shown = offered.includes(tab) ? tab : (offered[0] ?? '');
  return (
    <>
      <PageHead
        title={name}
        badge={<Badge {...health} />}
        note={`Service ${service.ID}${service.InCopy ? ', in a copy' : ''}`}
      >
        {user.Role !== 'viewer' && <ServiceActions key={service.ID} service={service} />}
      </PageHead>
      <ProblemCards problems={cluster.problems.ofService(service.ID)} />
      <ServiceFacts service={service} />
      <Notice tone="idle">{service.Autoscale?.Problem}</Notice>
      <Notice tone="idle">{service.FollowProblem}</Notice>
      {isUnderWay(release) && <Release key={service.ID} service={service} release={release} />}
      <Tabs label="Service" page={href('services', name)} tabs={offered} shown={shown} />
      {shown === 'tasks' && service.UpdateState === 'rollback_completed' && (
        <Notice tone="idle">
          {rollbackText(service)} <a href={href('services', name, 'history')}>See the history</a>
        </Notice>
      )}
      {shown === 'tasks' && health.tone !== 'good' && <Reasons service={service} />}
      {shown === 'tasks' && <TaskTable tasks={cluster.tasksByService.get(service.ID)} />}
      {shown === 'result' && <DrillResult service={service} />}
      {shown === 'logs' && <ServiceLogs service={service} taskId={taskId} />}
      {shown === 'history' && <History service={service} />}
      {shown === 'routes' && <ServiceRoutes services={[service]} />}
      {shown === 'usage' && (
        <>
          <DayCharts of={`services/${service.ID}`} />
          <h2>Now</h2>
          <Usage key={service.ID} service={service} />
        </>
      )}
      {shown === 'settings' && <Settings service={service} />}
      {shown === 'terminal' && <TerminalTab key={taskId} service={service} taskId={taskId} />}
    </>
  );
}
