/** The log of one deployment, live and afterwards. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type CollectedLog, emptyLog, extended } from '../../model/deployment-log.ts';
import type { TextLine } from '../../model/log-parser.ts';
import { wordsOf } from '../../model/text.ts';
import { get } from '../data/api.ts';
import { useLoad } from '../data/hooks.ts';
import { useLive } from '../data/live.ts';
import { Filter } from '../parts/layout.tsx';
import { LogPanel, LogView } from '../parts/log-view.tsx';
import { LongText } from '../parts/long-text.tsx';
import { stackPath } from './data.ts';

interface Props {
  readonly stack: string;
  readonly id: string;
  readonly isUnderWay: boolean;
}

function draw({ number, text }: TextLine, query: string): VNode {
  return (
    <>
      <span class="ordinal">{number + 1}</span>
      <span class="text">
        <LongText text={text} words={wordsOf(query)} />
      </span>
    </>
  );
}

export function DeploymentLog({ stack, id, isUnderWay }: Props): VNode {
  const { managers } = useLive().cluster;
  const path = `${stackPath(stack)}/records/${encodeURIComponent(id)}/log`;
  const kept = useMemo(() => ({ log: emptyLog }), [path]);
  const load = async (url: string, signal: AbortSignal): Promise<CollectedLog> => {
    kept.log = extended(kept.log, await get(`${url}?offset=${kept.log.offset}`, signal));
    return kept.log;
  };
  const { lines, isGrowing } = kept.log;
  const { error } = useLoad(load, path, [(isGrowing || isUnderWay) && managers]);
  const [query, setQuery] = useState('');
  return (
    <LogPanel>
      <LogView name={path} {...{ lines, isGrowing, error, draw, query }} onQuery={setQuery}>
        <Filter label="Filter lines" value={query} onChange={setQuery} />
      </LogView>
    </LogPanel>
  );
}
