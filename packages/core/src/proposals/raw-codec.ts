/** The default codec, which passes commands and results through as bytes. */
import { isUint8Array } from 'node:util/types';
import type { CommandCodec } from '../ports/state-machine.ts';

const raw: CommandCodec<Uint8Array, Uint8Array> = {
  // Copy the command, because it is sent later and the caller may reuse its buffer meanwhile. Any
  // other value is passed on, to be rejected by the proposal queue.
  encodeCommand: (command) => (isUint8Array(command) ? Buffer.from(command) : command),
  decodeCommand: (bytes) => bytes,
  decodeResult: (bytes) => bytes,
};

export const rawCodec = <C, R>(): CommandCodec<C, R> => raw as unknown as CommandCodec<C, R>;
