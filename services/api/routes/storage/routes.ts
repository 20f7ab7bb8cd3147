/** The routes for backups, moves and drains. */

import type { Routes } from '../deps.ts';
import { backupFileRoutes } from './backup-files.ts';
import { volumeBackupRoutes } from './backups.ts';
import { operationRoutes } from './operations.ts';
import { targetRoutes } from './targets.ts';

export const storageRoutes: Routes = [
  ...targetRoutes,
  ...volumeBackupRoutes,
  ...backupFileRoutes,
  ...operationRoutes,
];
