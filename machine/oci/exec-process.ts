/** Renders the OCI process of a command that runs in an existing container. */

import { ShoalError } from '#lib/errors';
import { idCount, tooHigh } from '#model/userns/ids';
import type { ProcessRequest } from '../runtime/process.ts';
import { renderCapabilities } from './capabilities.ts';
import { mergeEnv } from './command.ts';
import type { OciSpec } from './oci.ts';
import { processJson } from './spec.ts';
import { emptyUserDatabase, resolveUser, type UserDatabase } from './user.ts';
import { refuseExecInModule } from './wasm.ts';

/** What the command does not inherit from the container. */
export type ExecProcessRequest = Omit<ProcessRequest, 'streams'>;

export interface ExecProcessContext {
  /** The user database of the container; only needed if the request names a user. */
  readonly users: UserDatabase;
  /** Supplementary groups from the container's request. */
  readonly groups: readonly string[];
  /** All capabilities that this node can give, such as `CAP_KILL`; for privileged commands. */
  readonly capabilities: readonly string[];
}

export const plainExecRequest: Omit<ExecProcessRequest, 'command'> = {
  env: [],
  workingDirectory: '',
  user: '',
  hasTerminal: false,
  isPrivileged: false,
};

/** The context for requests without a user and privileges. */
export const plainExecContext: ExecProcessContext = {
  users: emptyUserDatabase,
  groups: [],
  capabilities: [],
};

/**
 * Returns JSON. The command has the user, environment and capabilities of the container's own
 * process unless the request says otherwise. Errors: invalid_argument for an unknown user;
 * failed_precondition for WebAssembly.
 */
export function renderExecProcess(
  spec: OciSpec,
  request: ExecProcessRequest,
  { users, groups, capabilities }: ExecProcessContext,
): string {
  refuseExecInModule(spec);
  const { apparmorProfile, ...inherited } = spec.process;
  const { hasTerminal, size, isPrivileged, workingDirectory } = request;
  const terminal = hasTerminal && !inherited.env.some((entry) => entry.startsWith('TERM='));
  const profile = isPrivileged && apparmorProfile !== undefined ? 'unconfined' : apparmorProfile;
  const user = request.user === '' ? inherited.user : resolveUser(request.user, groups, users);
  if (spec.linux.uidMappings !== undefined && Math.max(user.uid, user.gid) >= idCount) {
    const reason = `${tooHigh}, the last id of the container's user namespace`;
    throw new ShoalError('invalid_argument', `user ${request.user} ${reason}`);
  }
  return processJson({
    ...inherited,
    terminal: hasTerminal,
    ...(size === undefined ? {} : { consoleSize: { height: size.rows, width: size.columns } }),
    user,
    args: request.command,
    env: mergeEnv([...inherited.env, ...(terminal ? ['TERM=xterm'] : [])], request.env),
    cwd: workingDirectory || inherited.cwd,
    ...(isPrivileged ? { capabilities: renderCapabilities(capabilities) } : {}),
    ...(profile === undefined ? {} : { apparmorProfile: profile }),
  });
}
