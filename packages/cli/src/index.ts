/**
 * The subcommands of `rsl`, for a program that offers them next to its own.
 *
 * @module rsl
 */
export {
  addOperatorCommands,
  createBaseProgram,
  type OperatorCommandOptions,
  runProgram,
} from './program.ts';
