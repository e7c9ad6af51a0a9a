/** The recipes of docs/guide/toolchains.md for programs that run a machine. */
import type { Recipe } from './recipe.ts';

export const toolchainRecipes: readonly Recipe[] = [];
