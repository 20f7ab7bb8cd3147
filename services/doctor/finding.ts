/** Makes the findings of the checks. */
import type { Finding, Topic } from './types.ts';

export function problemIn(topic: Topic, message: string, fix?: string): Finding {
  return { topic, level: 'problem', message, ...(fix !== undefined && { fix }) };
}

export function adviceOn(topic: Topic, message: string, fix?: string): Finding {
  return { ...problemIn(topic, message, fix), level: 'advice' };
}
