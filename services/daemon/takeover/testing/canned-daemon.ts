/** A daemon for tests that gives fixed answers, by path. */
import { own } from '#lib/objects';
import { ApiError } from '#services/shared/client/api';
import type { Client } from '#services/shared/client/client';
import type { ContainerSummary } from '../containers/docker-json.ts';

export function cannedDaemon(answers: Record<string, unknown>): Pick<Client, 'get' | 'find'> {
  const find = async <T>(path: string): Promise<T | undefined> =>
    own(answers, decodeURIComponent(path)) as T | undefined;
  const get = async <T>(path: string): Promise<T> => {
    const answer = await find<T>(path);
    if (answer === undefined) throw new ApiError(404, `no ${path}`);
    return answer;
  };
  return { find, get };
}

export function containerOf(name: string, more: Partial<ContainerSummary> = {}): ContainerSummary {
  return { Id: `id-${name}`, Names: [`/${name}`], State: 'running', Labels: {}, ...more };
}

/** The service's id is its name. */
export function taskOf(service: string, more: Partial<ContainerSummary> = {}): ContainerSummary {
  const Labels = {
    'com.docker.swarm.task.id': 't1',
    'com.docker.swarm.service.id': service,
    'com.docker.swarm.service.name': service,
  };
  return containerOf(`${service}.1.t1`, { Labels, ...more });
}
