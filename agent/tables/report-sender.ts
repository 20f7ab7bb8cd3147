/**
 * Sends the reports of one stream of tables. Every node reports after each change of a published
 * service, so a report that only confirms new versions leaves out all other fields.
 */
import type { CallOptions, Client } from '#lib/rpc/types';
import { deepEqual } from '#model/base/equal';
import { type NetworkTablesService, ReportTablesRequest } from '#proto/gen/shoal';

type Reporting = Pick<Client<typeof NetworkTablesService>, 'report'>;

/** Returns `now` itself if more than versions have changed. */
function shortened(before: ReportTablesRequest, now: ReportTablesRequest): ReportTablesRequest {
  const rest = ({ applied, ...others }: ReportTablesRequest): object => ({
    ...others,
    tables: Object.keys(applied).sort(),
  });
  if (!deepEqual(rest(before), rest(now))) return now;
  const changed = Object.entries(now.applied).filter(([id, at]) => before.applied[id] !== at);
  return ReportTablesRequest.create({ applied: Object.fromEntries(changed), versionsOnly: true });
}

export class ReportSender {
  readonly #client: Reporting;
  /** What the leader has. Unknown after a failure, because the report may have arrived. */
  #confirmed: ReportTablesRequest | undefined;

  constructor(client: Reporting) {
    this.#client = client;
  }

  /** Sends nothing if the leader has this report. Calls must not overlap. */
  async send(report: ReportTablesRequest, options: CallOptions): Promise<void> {
    const before = this.#confirmed;
    if (deepEqual(before, report)) return;
    this.#confirmed = undefined;
    await this.#client.report(before === undefined ? report : shortened(before, report), options);
    this.#confirmed = report;
  }
}
