/** Makes the findings of the checks, and their JSON form. */
import type { Finding, FindingJson, Level, Topic } from './types.ts';

export function findingIn(topic: Topic, level: Level, message: string, fix = ''): Finding {
  return { Kind: level, Name: topic, Text: message, Remedy: fix, Harm: 'none' };
}

export function problemIn(topic: Topic, message: string, fix?: string): Finding {
  return findingIn(topic, 'problem', message, fix);
}

export function adviceOn(topic: Topic, message: string, fix?: string): Finding {
  return findingIn(topic, 'advice', message, fix);
}

export function findingJson({ Kind, Name, Text, Remedy }: Finding): FindingJson {
  return { topic: Name, level: Kind, message: Text, ...(Remedy !== '' && { fix: Remedy }) };
}
