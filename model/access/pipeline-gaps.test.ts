/** Which rules for pipelines get a warning. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gapOf } from './pipeline-gaps.ts';

test('the claims of a rule → its widest gap, and none for people', () => {
  for (const [line, code] of [
    ['ref=refs/heads/main', 'any-repository'],
    ['environment=production event_name=push', 'any-repository'],
    ['job_workflow_ref=acme/ci/deploy.yml@main actor=ana', 'any-repository'],
    ['unknown=repository_id', 'any-repository'],
    ['repository_id=1 ref=refs/heads/main', 'any-event'],
    ['project_id=1 ref=main', 'branch-or-tag'],
    ['project_id=1 ref=main ref_type=branch', undefined],
    ['project_id=1 ref=main ref_protected=false', 'branch-or-tag'],
    ['project_id=1', undefined],
    ['repository_owner_id=1', 'any-event'],
    ['repository_owner_id=1 event_name=push', undefined],
    ['sub=repo:acme/shop:ref:refs/heads/main', undefined],
  ] as const) {
    const claims = line.split(' ');
    assert.equal(gapOf({ isPipeline: true, claims })?.code, code, line);
    assert.equal(gapOf({ isPipeline: false, claims }), undefined);
  }
});
