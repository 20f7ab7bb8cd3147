/** Finds the features of the simulated cluster. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Feature } from './feature.ts';

export function featureNames(): string[] {
  const files = readdirSync(join(import.meta.dirname, 'features')).sort();
  return files.map((file) => file.replace(/\.ts$/, ''));
}

/** The features by the names of their files, in alphabetical order. */
export async function loadFeatures(): Promise<ReadonlyMap<string, Feature>> {
  const features = new Map<string, Feature>();
  for (const name of featureNames()) {
    const loaded: { readonly feature: Feature } = await import(`./features/${name}.ts`);
    features.set(name, loaded.feature);
  }
  return features;
}
