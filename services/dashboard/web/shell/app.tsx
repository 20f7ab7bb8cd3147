/** Chooses the page for the address, and marks the picture while it may be outdated. */

import type { VNode } from 'preact';
import { useErrorBoundary, useLayoutEffect, useRef } from 'preact/hooks';
import { messageOf } from '#lib/errors';
import { capitalized } from '../../model/text.ts';
import type { Health } from '../../model/tone.ts';
import { hasStatus } from '../data/api.ts';
import { LiveContext, useOverview } from '../data/live.ts';
import { useRoute } from '../data/route.ts';
import { ClusterPage } from '../pages/cluster.tsx';
import { DataPage } from '../pages/data.tsx';
import { EventsPage } from '../pages/events.tsx';
import { NetworksPage } from '../pages/networks.tsx';
import { NodePage } from '../pages/node.tsx';
import { RoutesPage } from '../pages/routes.tsx';
import { ServicesPage } from '../pages/services.tsx';
import { StacksPage } from '../pages/stacks.tsx';
import { StatusPage } from '../pages/status.tsx';
import { Volumes } from '../pages/volumes.tsx';
import { NotFound, Notice, type Parent, Pending } from '../parts/layout.tsx';
import { ServicePage } from '../service/service.tsx';
import { StackPage } from '../stack/stack.tsx';
import { useShortcuts } from './keys.tsx';
import { Brand, Sidebar } from './sidebar.tsx';
import { SignIn } from './sign-in.tsx';

/** For the addresses that have no entry of their own. */
const menuEntries = new Map([
  ['', 'status'],
  ['nodes', 'cluster'],
  ['backups', 'volumes'],
]);

function pageOf([section = '', name = '', tab = 'tasks', id = '']: readonly string[]): VNode {
  switch (section) {
    case '':
    case 'status':
      return <StatusPage />;
    case 'cluster':
      return <ClusterPage />;
    case 'nodes':
      return <NodePage id={name} />;
    case 'backups':
    case 'volumes':
      return <Volumes />;
    case 'services':
      return name === '' ? <ServicesPage /> : <ServicePage name={name} tab={tab} taskId={id} />;
    case 'stacks':
      return name === '' ? <StacksPage /> : <StackPage name={name} tab={tab} deploymentId={id} />;
    case 'routes':
      return <RoutesPage />;
    case 'networks':
      return <NetworksPage />;
    case 'secrets':
      return <DataPage kind="secret" />;
    case 'configs':
      return <DataPage kind="config" />;
    case 'events':
      return <EventsPage />;
    default:
      return <NotFound what={`page "${section}"`} />;
  }
}

/** A new page starts at its top and takes the focus, as after a page load. */
function Main({ children, isStale }: Parent & { readonly isStale: boolean }): VNode {
  const element = useRef<HTMLElement>(null);
  const [error] = useErrorBoundary(reportError);
  useLayoutEffect(() => {
    scrollTo(0, 0);
    element.current?.focus({ preventScroll: true });
  }, []);
  return (
    <main ref={element} tabIndex={-1} class={isStale ? 'column stale' : 'column'}>
      {error ? <Notice>This page has failed: {messageOf(error)}. Reload it.</Notice> : children}
    </main>
  );
}

function connectionOf(error: unknown, problem: string): Health {
  if (error !== undefined) return { label: 'Reconnecting', tone: 'bad' };
  return problem === '' ? { label: 'Live', tone: 'good' } : { label: 'No leader', tone: 'bad' };
}

export function App({ loginError }: { readonly loginError: string | undefined }): VNode {
  const { live, error } = useOverview();
  const route = useRoute();
  useShortcuts();
  const failure = error === undefined ? undefined : messageOf(error);
  if (live === undefined || hasStatus(error, 401, 403)) {
    return (
      <main class="gate column">
        <Brand />
        {hasStatus(error, 401) ? (
          <SignIn refusal={failure} loginError={loginError} />
        ) : (
          <Pending error={failure} />
        )}
      </main>
    );
  }
  const problem = failure ?? live.cluster.managers.Problem;
  const [section = '', name] = route;
  return (
    <LiveContext.Provider value={live}>
      <Sidebar
        current={menuEntries.get(section) ?? section}
        connection={connectionOf(error, problem)}
      />
      <div class="content">
        {problem !== '' && (
          <Notice>
            <b>This is the last known state.</b> {capitalized(problem)}
          </Notice>
        )}
        <Main key={`${section}/${name}`} isStale={problem !== ''}>
          {pageOf(route)}
        </Main>
      </div>
    </LiveContext.Provider>
  );
}
