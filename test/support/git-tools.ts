/** Finds Gitea, sops and age, which `infra/tools.sh git` installs. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const directory = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'shoal/git');

/** The `skip` option of a test that needs the tools. */
export const skipWithoutGitTools: string | false =
  !existsSync(join(directory, 'complete')) &&
  'Gitea, sops and age are missing: run "infra/tools.sh git true", which needs micromamba';

export const gitToolsPath = join(directory, 'bin');
