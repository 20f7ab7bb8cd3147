/**
 * Computes chain ids, which identify a stack of layers by its content, and the labels that protect
 * the parts of an image from containerd's garbage collector.
 */

import type { BlobDescriptor } from './registry-client/manifest.ts';
import { sha256Digest } from './registry-client/registry.ts';

/**
 * Returns the chain id for each layer: the digest of the first layer, then a hash over the previous
 * chain id and the digest of the layer.
 */
export function chainIds(diffIds: readonly string[]): readonly string[] {
  const chain: string[] = [];
  for (const diffId of diffIds) {
    const parent = chain.at(-1);
    chain.push(parent === undefined ? diffId : sha256Digest(Buffer.from(`${parent} ${diffId}`)));
  }
  return chain;
}

/** For the configuration: protects the top snapshot, which in turn protects its parents. */
export function configLabels(snapshotter: string, topChainId: string): Record<string, string> {
  return { [`containerd.io/gc.ref.snapshot.${snapshotter}`]: topChainId };
}

/** For a manifest: protects the configuration and the layers. */
export function manifestLabels(
  config: BlobDescriptor,
  layers: readonly BlobDescriptor[],
): Record<string, string> {
  const labels: Record<string, string> = {
    'containerd.io/gc.ref.content.config': config.digest,
  };
  layers.forEach((layer, index) => {
    labels[`containerd.io/gc.ref.content.l.${index}`] = layer.digest;
  });
  return labels;
}

/** For an index: protects the one manifest that this node uses. */
export function indexLabels(manifest: BlobDescriptor): Record<string, string> {
  return { 'containerd.io/gc.ref.content.m.0': manifest.digest };
}
