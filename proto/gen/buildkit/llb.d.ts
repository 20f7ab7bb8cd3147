// Generated from the .proto files by `npm run gen`. Do not edit.

import type { MessageType, Method } from '#lib/rpc/service';
import type { Reader, Writer } from '#proto/codec/runtime';

/** A graph. Each operation is an encoded `Op`; the last one only points to the result. */
export interface Definition {
  readonly operations: readonly Uint8Array[];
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

/** A file that an error refers to. */
export interface SourceInfo {
  readonly filename: string;
  readonly data: Uint8Array;
  readonly language: string;
}
export declare const SourceInfo: MessageType<SourceInfo>;
export declare function createSourceInfo(init?: Partial<SourceInfo>): SourceInfo;
export declare function readSourceInfo(reader: Reader, end: number): SourceInfo;
export declare function writeSourceInfo(message: SourceInfo, writer: Writer): Writer;

export interface Range {
  readonly start: Position | undefined;
  readonly end: Position | undefined;
}
export declare const Range: MessageType<Range>;
export declare function createRange(init?: Partial<Range>): Range;
export declare function readRange(reader: Reader, end: number): Range;
export declare function writeRange(message: Range, writer: Writer): Writer;

export interface Position {
  /** From 1. */
  readonly line: number;
}
export declare const Position: MessageType<Position>;
export declare function createPosition(init?: Partial<Position>): Position;
export declare function readPosition(reader: Reader, end: number): Position;
export declare function writePosition(message: Position, writer: Writer): Writer;

/** A detail of an error: the client prints these lines of the file. BuildKit calls it `errdefs.Source`. */
export interface ErrorSource {
  readonly info: SourceInfo | undefined;
  readonly ranges: readonly Range[];
}
export declare const ErrorSource: MessageType<ErrorSource>;
export declare function createErrorSource(init?: Partial<ErrorSource>): ErrorSource;
export declare function readErrorSource(reader: Reader, end: number): ErrorSource;
export declare function writeErrorSource(message: ErrorSource, writer: Writer): Writer;
