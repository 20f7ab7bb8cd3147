/** How often the roles have moved. The counts are stored, so a new leader continues them. */
import type { ReadTx } from '#manager/state/store/types';
import { reasonsByRole, roleChanges } from '#model/events/role-changes';
import { type Family, family, type Sample } from '../family.ts';
import { serviceLabels } from './labels.ts';

export const roleFamilies: readonly Family<ReadTx>[] = [
  family(
    'shoal_role_changes_total',
    "Changes of the leader, of the floating address's holder, and of each primary.",
    (view) =>
      roleChanges.all(view).flatMap(({ role, serviceId, counts }) => {
        const labels = { role, ...serviceLabels(view.service.get(serviceId)?.spec?.annotations) };
        // A series that began at 1 would hide its first change from `increase`.
        return (reasonsByRole[role] ?? []).map(
          (reason): Sample => [{ ...labels, reason }, counts[reason] ?? 0],
        );
      }),
  ),
];
