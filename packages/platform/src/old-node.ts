/** Explains to the user of a command line that Node is too old even to load the program. */

/**
 * Call this before importing the program, whose own check of the version would come too late: Node
 * throws a SyntaxError for an import of `zlib.crc32`, which is older than `getBuiltinModule`.
 */
export function exitIfNodeCannotLoad(programName: string): void {
  if (typeof process.getBuiltinModule === 'function') return;
  process.stderr.write(
    `${programName}: RSL_UNSUPPORTED_ENVIRONMENT: Node ${process.versions.node} is not ` +
      'supported; use Node 20.19+, 22.12+, or 24 or later.\n',
  );
  process.exit(1);
}
