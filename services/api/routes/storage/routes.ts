/** The routes for backups, moves and drains. */

import { needingNewLeader } from '../cluster/control.ts';
import type { Routes } from '../deps.ts';
import { backupFileRoutes } from './backup-files.ts';
import { volumeBackupRoutes } from './backups.ts';
import { operationRoutes } from './operations.ts';
import { targetRoutes } from './targets.ts';

export const storageRoutes: Routes = needingNewLeader('that cannot back up or move volumes', [
  ...targetRoutes,
  ...volumeBackupRoutes,
  ...backupFileRoutes,
  ...operationRoutes,
]);
