/** Commands and replies of `rsl-server` for `connectClient` of `@rsl/core/client`. */
export {
  bytesCodec,
  type Command,
  textCodec,
  type CommandArg,
  type CommandArgs,
} from './command-codec.ts';
export type { Reply } from './reply-reader.ts';
