/** The types of scripts.mjs. */
export function stepsFor(
  script: string,
  args: readonly string[],
  platform?: NodeJS.Platform,
): { command: string[] }[];
export const buildCode: { setup: string; command: string[] };
