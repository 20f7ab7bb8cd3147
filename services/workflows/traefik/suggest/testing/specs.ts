/** Specs of Traefik and of the services behind it. */
import type { Labels } from '#model/settings/table';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';

/** Its entry points `web` and `websecure` are public, and `admin` is not. */
export function proxy(...more: readonly string[]): ServiceSpecJson {
  const ports = Object.entries({ web: 80, websecure: 443, admin: 8443 });
  const addresses = ports.map(([name, port]) => `--entryPoints.${name}.address=:${port}`);
  const Args = ['--providers.swarm', ...addresses, ...more];
  const Ports = ports.map(([, port]) => ({
    TargetPort: port,
    PublishedPort: port,
    Protocol: 'tcp',
    PublishMode: 'ingress',
  }));
  const TaskTemplate = { ContainerSpec: { Image: 'traefik:v3.7', Args } };
  return { Name: 'proxy', TaskTemplate, EndpointSpec: { Ports } };
}

/** `labels` are those below `traefik.http`. */
export function app(Name: string, labels: Labels): ServiceSpecJson {
  const all = Object.entries({ [`services.${Name}.loadbalancer.server.port`]: '80', ...labels });
  const Labels = Object.fromEntries(all.map(([key, value]) => [`traefik.http.${key}`, value]));
  return { Name, Labels, TaskTemplate: { ContainerSpec: { Image: 'app' } } };
}
