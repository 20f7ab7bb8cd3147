/** The reference of the routes below `/shoal/v1`, from the API's table of routes. */
import type { Route } from '#services/daemon/api/http/router';
import { routeTable } from '#services/daemon/api/routes/table';
import { code, table } from './markdown.ts';

const prefix = '/shoal/v1/';

function row({ verb, pattern, role, adminParameters, description = '' }: Route): string[] {
  const exception = adminParameters ? `; admin for ${code(...adminParameters)}` : '';
  return [code(`${verb} ${pattern.slice(prefix.length - 1)}`), role + exception, description];
}

export function routeBlocks(): string[] {
  const routes = routeTable.filter(({ pattern }) => pattern.startsWith(prefix));
  routes.sort((a, b) => Number(a.pattern > b.pattern) - Number(a.pattern < b.pattern));
  return [table(['route', 'role', 'purpose'], routes.map(row))];
}
