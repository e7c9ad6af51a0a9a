/** Explains to the user of a command line that Node is too old even to load the program. */

/** Call this before importing the program, whose own check of the version may come too late. */
export function exitIfNodeIsOld(programName: string): void {
  const { bun, deno, node } = process.versions;
  if (bun !== undefined || deno !== undefined || Number.parseInt(node, 10) >= 26) return;
  process.stderr.write(
    `${programName}: RSL_UNSUPPORTED_ENVIRONMENT: Node ${node} is not supported; ` +
      'use Node 26 or later.\n',
  );
  process.exit(1);
}
