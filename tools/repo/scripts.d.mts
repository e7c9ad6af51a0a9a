/** The types of scripts.mjs. */
export function stepsFor(
  script: string,
  args: readonly string[],
  platform?: NodeJS.Platform,
): { command: string[] }[];
