/** Line icons on a grid of 16 by 16. */
import type { VNode } from 'preact';

const paths = {
  status: 'M8 2a6 6 0 1 0 0 12a6 6 0 0 0 0-12M8 5v3.5M8 11v.01',
  volumes: 'M3 4c0-2.5 10-2.5 10 0s-10 2.5-10 0v8c0 2.5 10 2.5 10 0V4M3 8c0 2.5 10 2.5 10 0',
  cluster: 'M2 2h5v5H2zM9 2h5v5H9zM2 9h5v5H2zM9 9h5v5H9z',
  services: 'M8 1.5l6 3v7l-6 3l-6-3v-7zM2 4.5l6 3l6-3M8 7.5v7',
  stacks: 'M8 2l6 3l-6 3l-6-3zM2 8l6 3l6-3M2 11l6 3l6-3',
  routes: 'M8 2a6 6 0 1 0 0 12a6 6 0 0 0 0-12M2 8h12M8 2c-3 3-3 9 0 12c3-3 3-9 0-12',
  networks: 'M6 2h4v3H6zM2 11h4v3H2zM10 11h4v3h-4zM8 5v3M4 11V8h8v3',
  secrets: 'M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2M8 10v1',
  configs: 'M3 2h7l3 3v9H3zM6 8h4M6 11h4',
  events: 'M1 8h3l2-5l4 10l2-5h3',
  search: 'M7 2a5 5 0 1 0 0 10a5 5 0 0 0 0-10M11 11l3 3',
  theme: 'M14 9.5A6 6 0 1 1 6.5 2A5.5 5.5 0 0 0 14 9.5z',
  keys: 'M1 4h14v9H1zM4 7h.5M7.75 7h.5M11.5 7h.5M5 10h6',
};

export type IconName = keyof typeof paths;

export function Icon({ name }: { readonly name: IconName }): VNode {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
