/** The leader's list of problems, by object. Only it and backups make an object amber or red. */
import type { RouteJson } from '#services/shared/api-types/edge';
import type { SwarmProblemJson } from '#services/shared/api-types/status';
import { routeName } from '#services/shared/service-spec/route-text';
import { capitalized, counted } from './text.ts';
import type { Health } from './tone.ts';

export type Problems = readonly SwarmProblemJson[];

const none: Problems = [];
const tones = { advice: 'idle', warning: 'warn', critical: 'bad' } as const;

export function severityHealth({ Severity }: SwarmProblemJson): Health {
  return { label: capitalized(Severity), tone: tones[Severity] };
}

/** `crash-loop` becomes `Crash loop`. A single word, such as `backup`, only names a subject. */
export function kindText({ Kind }: SwarmProblemJson): string {
  return capitalized(Kind.includes('-') ? Kind.replaceAll('-', ' ') : `${Kind} problem`);
}

export function isOfCommit({ Kind }: SwarmProblemJson): boolean {
  return Kind === 'commit-failed' || Kind === 'commit-refused';
}

const loggedKinds = new Set([
  ...['crash-loop', 'out-of-memory', 'job-failed', 'not-ready', 'no-primary', 'ports-closed'],
  ...['update-paused', 'update-aborted', 'route-errors', 'route-hangs'],
]);

/** Whether the output of the service may explain it. */
export function isExplainedByLog({ Kind }: SwarmProblemJson): boolean {
  return loggedKinds.has(Kind);
}

/** Names the worst problem; undefined if there is none. */
export function worstHealth(problems: Problems): Health | undefined {
  const worst = problems.find(({ Severity }) => Severity === 'critical') ?? problems[0];
  return worst && { ...severityHealth(worst), label: kindText(worst) };
}

/** Counts the problems, in the colour of the worst; undefined if there is none. */
export function countHealth(problems: Problems): Health | undefined {
  const worst = worstHealth(problems);
  return worst && { ...worst, label: counted(problems.length, 'problem') };
}

/** Each group begins with its root. Keeps the leader's order. */
export function groupsOf(problems: Problems): readonly Problems[] {
  return [...Map.groupBy(problems, ({ ID, RootID }) => RootID ?? ID).values()];
}

export class ProblemList {
  readonly all: Problems;
  /** False until the leader has answered. The absence of a problem then proves nothing. */
  readonly isKnown: boolean;
  readonly #byService: ReadonlyMap<string | undefined, Problems>;
  readonly #byNode: ReadonlyMap<string | undefined, Problems>;

  constructor(problems?: Problems) {
    this.all = problems ?? none;
    this.isKnown = problems?.every(({ Kind }) => Kind !== 'no-leader') === true;
    this.#byService = Map.groupBy(this.all, ({ ServiceID }) => ServiceID);
    this.#byNode = Map.groupBy(this.ofType('node'), ({ NodeID }) => NodeID);
  }

  /** For an object that does its work and has no problem. It is green only if the leader says so. */
  sound(label: string): Health {
    return { label, tone: this.isKnown ? 'good' : 'idle' };
  }

  ofType(type: string): Problems {
    return this.all.filter((one) => one.Object.Type === type);
  }

  /** Includes the problems of its routes and volumes. */
  ofService(id: string): Problems {
    return this.#byService.get(id) ?? none;
  }

  ofNode(id: string): Problems {
    return this.#byNode.get(id) ?? none;
  }

  ofStack(name: string): Problems {
    return this.all.filter(({ Stack }) => Stack === name);
  }

  /** A certificate belongs to all routes of its host. */
  ofRoute(route: RouteJson): Problems {
    return this.ofType('route').filter(({ Kind, Object: { Name }, ServiceID }) =>
      Kind === 'certificate'
        ? Name === route.Host
        : Name === routeName(route) && ServiceID === route.ServiceID,
    );
  }

  ofVolume(nodeId: string, name: string): Problems {
    return this.ofType('volume').filter((one) => one.NodeID === nodeId && one.Object.Name === name);
  }

  ofTarget(name: string): Problems {
    return this.ofType('backup-target').filter((one) => one.Object.Name === name);
  }

  /** Adds what the problems follow from. */
  withRoots(problems: Problems): Problems {
    const ids = new Set(problems.flatMap(({ ID, RootID }) => [ID, RootID]));
    return this.all.filter(({ ID }) => ids.has(ID));
  }
}
