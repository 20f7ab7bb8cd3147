/**
 * Loaded before the suite of any commit. A commit's suites know no other output than the table,
 * which has neither the ids of its rows nor exact values. So this hook gives them
 * recording-report.ts in place of their report.ts.
 */
import { register } from 'node:module';

const recording = new URL('recording-report.ts', import.meta.url).href;
const hook = `
  export function resolve(specifier, context, next) {
    const recording = ${JSON.stringify(recording)};
    const isReport = specifier.startsWith('.') && specifier.endsWith('/measure/report.ts');
    return next(isReport ? recording : specifier, context);
  }`;

register(`data:text/javascript,${encodeURIComponent(hook)}`);
