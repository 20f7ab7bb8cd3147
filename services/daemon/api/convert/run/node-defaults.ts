/** Completes the `HostConfig` of a new standalone container with the defaults of the node. */
import {
  logWithDefaults,
  type NodeDefaults,
  ulimitsWithDefaults,
} from '#machine/containers/defaults';
import { Reader } from '../reader.ts';
import { ulimit } from '../spec/container-spec.ts';
import { list, textMap } from '../values.ts';

/** The result is what `docker inspect` shows, so it has only the defaults that Docker shows. */
export function hostConfigWithDefaults(host: Reader, defaults: NodeDefaults): Reader {
  const sentLog = host.object('LogConfig');
  const log = logWithDefaults(
    { name: sentLog.text('Type'), options: sentLog.get('Config', textMap, {}) },
    defaults,
  );
  const ulimits = ulimitsWithDefaults(host.get('Ulimits', list(ulimit), []), defaults);
  const completed = Object.entries({
    LogConfig: { Type: log.name, Config: log.options },
    Ulimits: ulimits.map(ulimit.encode),
    ShmSize: host.raw('ShmSize') || defaults.shmBytes,
    IpcMode: host.raw('IpcMode') || defaults.namespaces.ipc,
    CgroupnsMode: host.raw('CgroupnsMode') || defaults.namespaces.cgroup,
  });
  // A reader takes names in any case, so the sent spelling of a completed field must go.
  const replaced = completed.map(([name]) => name.toLowerCase());
  const others = host.names.filter((name) => !replaced.includes(name.toLowerCase()));
  const fields = [...others.map((name) => [name, host.raw(name)]), ...completed];
  return new Reader(Object.fromEntries(fields), 'HostConfig');
}
