/** Gives a machine that has joined again the labels of the node that it was. */
import { printable } from '#lib/text/printable';
import { neededOn } from '#manager/data/volumes/guard';
import { Heirs } from '#manager/state/places/heirs';
import type { ReadTx, WriteTx } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { hostnameOf } from '#model/node/basics';
import { upkeepLabels } from '#model/node/reboot';
import { settings } from '#model/settings/table';
import { Annotations, type Node } from '#proto/gen/swarm';

const listCharsMax = 500;

/** The one node that has the volumes of this one, if it has joined later. */
function successorOf(view: ReadTx, node: Node): Node | undefined {
  const heirs = new Heirs(view);
  const [heir, other] = new Set(
    neededOn(view, node.id).flatMap(({ place }) => heirs.of(place) ?? []),
  );
  return heir && other === undefined && compareCreation(heir, node) > 0 ? heir : undefined;
}

/** The managers know a machine only by its own report of volumes, which must not earn it trust. */
function grantsTrust([name, value]: readonly [string, string]): boolean {
  return name === settings.imageTags.name && value === 'trusted';
}

/** Call this right before the node is removed. Returns the warnings for the user. */
export function passLabelsOn(tx: WriteTx, node: Node): string[] {
  const heir = successorOf(tx, node);
  if (heir?.spec === undefined) return [];
  const own = heir.spec.annotations?.labels ?? {};
  const lacking = Object.entries(node.spec?.annotations?.labels ?? {}).filter(
    ([name]) => !Object.hasOwn(own, name) && !upkeepLabels.includes(name),
  );
  const who = `node ${hostnameOf(heir)} (${heir.id})`;
  const withheld = lacking.filter(grantsTrust).map((label) => {
    const command = `shoal node update --label-add ${label.join('=')} ${heir.id}`;
    return `the image tags of ${who} are not trusted: if they should be, run "${command}"`;
  });
  const passed = lacking.filter((label) => !grantsTrust(label));
  if (passed.length === 0) return withheld;
  const labels = { ...Object.fromEntries(passed), ...own };
  const annotations = Annotations.create({ ...heir.spec.annotations, labels });
  tx.update('node', { ...heir, spec: { ...heir.spec, annotations } });
  const names = printable(
    passed
      .map(([name]) => name)
      .sort()
      .join(', '),
    listCharsMax,
  );
  return [`${who} has the volumes of the removed node, and gets its labels: ${names}`, ...withheld];
}
