/** The types of command-line.mjs. */
export function spawnArguments<const Options extends object>(
  command: readonly string[],
  options: Options,
  platform?: NodeJS.Platform,
): [string, string[], Options];
