/**
 * Codecs for connecting to `rsl-server` with `connectClient` from `@rsl/client`.
 *
 * @module @rsl/server/codec
 */
export {
  bytesCodec,
  type Command,
  textCodec,
  type CommandArg,
  type CommandArgs,
} from './command-codec.ts';
export type { Reply } from './reply-reader.ts';
