/** Tells the leader which tasks are in the node's user namespace, and which of them must stay there. */
import { Limiter } from '#lib/limiter';
import type { Handlers } from '#lib/rpc/types';
import { examineHostContainer, type HostContainerDeps } from '#machine/containers/host-containers';
import type { Runtime } from '#machine/runtime/types';
import type { AgentService, HostContainer } from '#proto/gen/shoal';

export function usernsCalls(
  machine: () => HostContainerDeps & { readonly runtime: Pick<Runtime, 'containers'> },
): Required<Pick<Handlers<typeof AgentService>, 'listHostContainers'>> {
  // A path on a share that hangs blocks a thread, and must not take a second one.
  const turns = new Limiter(1);
  const list = async (): Promise<HostContainer[]> => {
    const deps = machine();
    const all = (await deps.runtime.containers.list()).filter(
      ({ request }) => request.firstId === undefined,
    );
    const byService = Map.groupBy(all, ({ labels }) => labels['com.docker.swarm.service.id'] ?? '');
    byService.delete('');
    const containers: HostContainer[] = [];
    for (const [serviceId, own] of byService) {
      const running = own.filter(({ pid }) => pid > 0);
      // The last run of a job says what its next one needs.
      const last = own.toSorted((a, b) => a.createdAt.localeCompare(b.createdAt)).slice(-1);
      for (const info of running.length > 0 ? running : last) {
        containers.push({ serviceId, ...(await examineHostContainer(info, deps)) });
      }
    }
    return containers;
  };
  return {
    listHostContainers: async (_, { signal }) => ({ containers: await turns.run(list, signal) }),
  };
}
