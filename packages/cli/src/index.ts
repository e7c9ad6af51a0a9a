/**
 * The subcommands of `rsl`, for a program that offers them next to its own.
 *
 * @module rsl
 */
import type { Command } from 'commander';
import { addOperatorCommands as addCommands } from './program.ts';

/** Adds every subcommand of `rsl` to `root`, and returns `root`. */
export const addOperatorCommands = (root: Command): Command => addCommands(root);
export { createBaseProgram, runProgram } from './program.ts';
