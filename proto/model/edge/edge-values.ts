/** The types of the entries in the settings for the edge. */
import { blockAround, formatIpBlock, parseIpOrBlock } from '#lib/ip/ip-block';
import { constraintMistake, parseConstraint } from '../constraint.ts';
import type { ValueType } from '../settings/values.ts';

export const edgeConstraint: ValueType<string> = {
  syntax: 'a placement constraint',
  parse: (text) => {
    const mistake = constraintMistake(parseConstraint(text));
    if (mistake === undefined) return text;
    throw new Error(`invalid placement constraint '${text}': ${mistake}`);
  },
};

/** Parses to a CIDR block in its canonical form. */
export const addressBlock: ValueType<string> = {
  syntax: 'an address or a CIDR block',
  parse: (text) => {
    const block = parseIpOrBlock(text);
    if (block !== undefined) return formatIpBlock(block);
    const around = blockAround(text);
    const advice =
      around === undefined
        ? 'write an address or a block such as 10.0.0.0/24'
        : `write ${formatIpBlock(around)} for the block, or the address alone`;
    throw new Error(`${JSON.stringify(text)} is not ${addressBlock.syntax}: ${advice}`);
  },
};
