// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';
import type { Empty } from '../google.js';

/** A graph. Each operation is an encoded `Op`; the last one only points to the result. */
export interface Definition {
  readonly operations: readonly Uint8Array[];
  /** By the digest of an operation. Clients need an entry for each, but not its content. */
  readonly metadata: Readonly<Record<string, Empty>>;
}
export declare const Definition: MessageType<Definition>;
export declare function createDefinition(init?: Partial<Definition>): Definition;
export declare function readDefinition(reader: Reader, end: number): Definition;
export declare function writeDefinition(message: Definition, writer: Writer): Writer;

export interface Op {
  readonly inputs: readonly Input[];
  readonly source: SourceOp | undefined;
}
export declare const Op: MessageType<Op>;
export declare function createOp(init?: Partial<Op>): Op;
export declare function readOp(reader: Reader, end: number): Op;
export declare function writeOp(message: Op, writer: Writer): Writer;

export interface Input {
  /** Of an encoded operation. */
  readonly digest: string;
}
export declare const Input: MessageType<Input>;
export declare function createInput(init?: Partial<Input>): Input;
export declare function readInput(reader: Reader, end: number): Input;
export declare function writeInput(message: Input, writer: Writer): Writer;

export interface SourceOp {
  /** A URL, such as `docker-image://NAME`. */
  readonly identifier: string;
}
export declare const SourceOp: MessageType<SourceOp>;
export declare function createSourceOp(init?: Partial<SourceOp>): SourceOp;
export declare function readSourceOp(reader: Reader, end: number): SourceOp;
export declare function writeSourceOp(message: SourceOp, writer: Writer): Writer;

export interface Platform {
  readonly architecture: string;
  readonly os: string;
  readonly variant: string;
}
export declare const Platform: MessageType<Platform>;
export declare function createPlatform(init?: Partial<Platform>): Platform;
export declare function readPlatform(reader: Reader, end: number): Platform;
export declare function writePlatform(message: Platform, writer: Writer): Writer;
