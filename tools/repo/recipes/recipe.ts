/** The type of a recipe: a minimal project that uses the packages together with another tool. */

/**
 * The project is an ES module package, unless `files` has a package.json, to which the runner adds
 * the dependencies. The commands find the installed programs on their PATH. RSL_RECIPE_ADDRESS is
 * the address of a new one-member group, whose machine is in counter-group.ts.
 */
export interface Recipe {
  readonly name: string;
  /** Our packages, installed from tarballs with only what they depend on. */
  readonly packages: readonly string[];
  /** name@exact-version */
  readonly dependencies: readonly string[];
  readonly files: Readonly<Record<string, string>>;
  /** Shell commands, run in order in the project; each must exit with 0. */
  readonly commands: readonly string[];
}
