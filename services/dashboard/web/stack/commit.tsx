/** Names a commit of a stack. */
import type { VNode } from 'preact';
import { visible } from '#lib/text/visible';
import { shortCommit } from '#services/shared/service-spec/version-text';
import { describing } from '../../model/deployments.ts';
import { commitUrl } from '../../model/forge.ts';
import type { OfStack } from './data.ts';

interface Props extends OfStack {
  readonly commit: string;
}

export function CommitLink({ stack, commit }: Props): VNode {
  const url = commitUrl(stack.followed?.URL ?? '', commit);
  const code = <code title={commit}>{shortCommit(commit)}</code>;
  if (url === undefined) return code;
  return (
    <a href={url} target="_blank" rel="noreferrer">
      {code}
    </a>
  );
}

/** With the subject and the author, if they are known. */
export function CommitLine({ stack, commit }: Props): VNode {
  const { history, followed } = stack;
  const subject = followed?.Commit === commit ? followed.Subject : '';
  const { Message = subject, Author } = describing(history, commit) ?? {};
  return (
    <span>
      <CommitLink stack={stack} commit={commit} /> {visible(Message)}
      {Author && <span class="muted"> by {visible(Author)}</span>}
    </span>
  );
}
