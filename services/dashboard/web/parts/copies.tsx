/** Marks the copies of stacks, and shows the results of drills. */

import type { VNode } from 'preact';
import type { DrillJson } from '#services/shared/api-types/backups';
import type { CopyJson } from '#services/shared/api-types/copies';
import { expiryText, secondsText } from '#services/shared/service-spec/copy-text';
import { drillHealth } from '../../model/backups.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { href } from '../data/route.ts';
import { Age, Badge } from './status.tsx';
import { Table } from './table.tsx';

/** Copies are not in the overview. */
const copiesMs = 5_000;

const dateText = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' })
  .format;

/** By the name of the stack. */
export function useCopies(): ReadonlyMap<string, CopyJson> {
  const round = Math.floor(useLive().nowMs / copiesMs);
  const { value = [] } = useLoad(get<CopyJson[]>, '/shoal/v1/copies', [round]);
  return new Map(value.map((copy) => [copy.Stack, copy]));
}

export function CopyOf({ copy }: { readonly copy: CopyJson }): VNode {
  return (
    <span class="row links">
      <a href={href('stacks', copy.Source)}>{copy.Source}</a>
      <span class="muted">
        expires {expiryText(copy, useLive().nowMs)}
        {!copy.Drill && copy.Phase !== 'removing' && `, on ${dateText(Date.parse(copy.ExpiresAt))}`}
      </span>
    </span>
  );
}

/** For the page of a service. */
export function SourceOf({ stack }: { readonly stack: string }): VNode | null {
  const copy = useCopies().get(stack);
  return copy ? <CopyOf copy={copy} /> : null;
}

export function DrillTable({ drills }: { readonly drills: readonly DrillJson[] }): VNode | null {
  if (drills.length === 0) return null;
  return (
    <>
      <h2>Drills</h2>
      <Table
        rows={drills.map((drill) => ({ ...drill, ID: drill.Service }))}
        empty={<p class="muted">No drills</p>}
        columns={{
          Drill: ({ Service }) => (
            <a class="name" href={href('services', Service)}>
              {Service}
            </a>
          ),
          State: (drill) => (
            <div>
              <Badge {...drillHealth(drill)} />
              {drill.Copy && (
                <p class="detail">
                  Runs now in <a href={href('stacks', drill.Copy)}>{drill.Copy}</a>
                </p>
              )}
              {drill.Warning && <p class="detail">{drill.Warning}</p>}
            </div>
          ),
          'Last passed': ({ PassedAt }) =>
            PassedAt ? <Age ms={Date.parse(PassedAt)} /> : <span class="muted">never</span>,
          'Restore took': ({ RestoreSeconds }) => secondsText(RestoreSeconds),
          'Data age': ({ DataAgeSeconds }) => secondsText(DataAgeSeconds),
          Schedule: ({ Schedule }) => Schedule,
        }}
      />
      {drills.map(
        ({ Service, Output }) =>
          Output && (
            <figure key={Service}>
              <figcaption class="detail">Last output of {Service}</figcaption>
              <pre class="screen output">{Output.join('\n')}</pre>
            </figure>
          ),
      )}
    </>
  );
}
