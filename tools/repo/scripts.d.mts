/** The types of scripts.mjs, for the check of the commands in the documentation. */
export function stepsFor(script: string, args: readonly string[]): { command: string[] }[];
