/** The sections of the dashboard, in the order of the menu. */
import type { IconName } from '../parts/icon.tsx';

export interface Section {
  /** The first part of its address. */
  readonly name: IconName;
  readonly title: string;
  readonly keys: string;
}

export const sections: readonly Section[] = [
  { name: 'status', title: 'Status', keys: 'g p' },
  { name: 'cluster', title: 'Cluster', keys: 'g c' },
  { name: 'services', title: 'Services', keys: 'g s' },
  { name: 'stacks', title: 'Stacks', keys: 'g t' },
  { name: 'routes', title: 'Routes', keys: 'g r' },
  { name: 'volumes', title: 'Volumes', keys: 'g v' },
  { name: 'networks', title: 'Networks', keys: 'g n' },
  { name: 'secrets', title: 'Secrets', keys: 'g x' },
  { name: 'configs', title: 'Configs', keys: 'g o' },
  { name: 'events', title: 'Events', keys: 'g e' },
];
