/** The default codec, which passes commands and results through as bytes. */
import type { CommandCodec } from './ports/state-machine.ts';

const raw: CommandCodec<Uint8Array, Uint8Array> = {
  encodeCommand: (command) => command,
  decodeCommand: (bytes) => bytes,
  decodeResult: (bytes) => bytes,
};

export const rawCodec = <C, R>(): CommandCodec<C, R> => raw as unknown as CommandCodec<C, R>;
