/** What each example needs before it can be deployed. */

interface Example {
  readonly stack: string;
  readonly images: readonly string[];
  readonly secrets: readonly string[];
  readonly flags?: readonly string[];
  /** Whether a service of it needs the node's user namespace. */
  readonly hasHostAccess?: true;
}

/** The story `wasm` has that example, which needs another runtime. */
export const examples: Readonly<Record<string, Example>> = {
  shop: {
    stack: 'shop',
    images: ['node', 'postgres'],
    secrets: ['db-password'],
    flags: ['--build'],
  },
  album: {
    stack: 'album',
    images: ['node', 'postgres'],
    secrets: ['db-password'],
    flags: ['--build', '--prune'],
  },
  wordpress: {
    stack: 'blog',
    images: ['mariadb', 'wordpress'],
    secrets: ['db-password', 'root-password'],
  },
  galera: {
    stack: 'galera',
    images: ['mariadb'],
    secrets: ['password', 'root-password'],
  },
  'redis-ha': { stack: 'cache', images: ['redis'], secrets: [] },
  monitoring: {
    stack: 'monitoring',
    hasHostAccess: true,
    images: ['prometheus', 'node-exporter', 'syslog-ng'],
    secrets: [],
  },
  'postgres-ha': {
    stack: 'store',
    images: ['shop', 'postgres-17'],
    secrets: ['db-password', 'admin-password'],
  },
};
