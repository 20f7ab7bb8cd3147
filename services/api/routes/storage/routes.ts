/** The routes for backups, moves and drains. */
import type { Routes } from '../deps.ts';
import { volumeBackupRoutes } from './backups.ts';
import { needingNewLeader } from './calls.ts';
import { operationRoutes } from './operations.ts';
import { targetRoutes } from './targets.ts';

export const storageRoutes: Routes = needingNewLeader([
  ...targetRoutes,
  ...volumeBackupRoutes,
  ...operationRoutes,
]);
