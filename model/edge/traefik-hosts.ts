/** Finds the host names that the labels of a service ask Traefik to serve. */

const ruleLabel = /^traefik\.(http|tcp)\.routers\.[^.]+\.rule$/i;

/** In lower case. Patterns, as of `HostRegexp`, are left out. */
export function traefikHostsOf(labels: Readonly<Record<string, string>> = {}): string[] {
  if (labels['traefik.enable']?.toLowerCase() === 'false') return [];
  const rules = Object.entries(labels).filter(([name]) => ruleLabel.test(name));
  const calls = rules.flatMap(([, rule]) => [...rule.matchAll(/\bHost(?:SNI)?\(([^()]*)\)/gi)]);
  const names = calls.flatMap(([, list = '']) => [...list.matchAll(/[`"]([\w.-]+)[`"]/g)]);
  return [...new Set(names.map(([, name = '']) => name.toLowerCase()))];
}
