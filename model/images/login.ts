/**
 * The registry login of a service. Logins expire, so the newest one replaces those of older specs
 * and tasks. It may be valid for one repository only, so specs with another one keep theirs.
 */
import { unlessInvalid } from '#lib/errors';
import type { Service, ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { parseImageReference } from '../base/image-reference.ts';

export interface Login {
  readonly image: string;
  /** Encoded as in a spec; empty for none. */
  readonly registryAuth: string;
}

export function loginOf(spec: TaskSpec | undefined): Login {
  const { image = '', pullOptions } = spec?.container ?? {};
  return { image, registryAuth: pullOptions?.registryAuth ?? '' };
}

export function isSameRepository(left: string, right: string): boolean {
  const [a, b] = [left, right].map((text) => unlessInvalid(() => parseImageReference(text)));
  return a !== undefined && a.domain === b?.domain && a.path === b.path;
}

/** Returns `spec` itself if it has the login already, or must not get it. */
function taskSpecWith(spec: TaskSpec | undefined, login: Login): TaskSpec | undefined {
  const { image, registryAuth } = login;
  if (spec?.container === undefined || registryAuth === '') return spec;
  if (loginOf(spec).registryAuth === registryAuth) return spec;
  if (!isSameRepository(spec.container.image, image)) return spec;
  return { ...spec, container: { ...spec.container, pullOptions: { registryAuth } } };
}

/** Sets the login in all specs of the service. Returns `service` if nothing changes. */
export function withLogin(service: Service, login: Login): Service {
  const renewed = (old: ServiceSpec | undefined): ServiceSpec | undefined => {
    const task = taskSpecWith(old?.task, login);
    return old === undefined || task === old.task ? old : { ...old, task };
  };
  const [spec, previousSpec] = [renewed(service.spec), renewed(service.previousSpec)];
  const earlier = service.earlierRevision;
  const ran = renewed(earlier?.spec);
  const isSame = spec === service.spec && previousSpec === service.previousSpec;
  if (isSame && ran === earlier?.spec) return service;
  return { ...service, spec, previousSpec, earlierRevision: earlier && { ...earlier, spec: ran } };
}

/** Returns `task` itself if its login is the one that its service has now. */
export function withCurrentLogin(task: Task, service: Service | undefined): Task {
  const spec = taskSpecWith(task.spec, loginOf(service?.spec?.task));
  return spec === task.spec ? task : { ...task, spec };
}
