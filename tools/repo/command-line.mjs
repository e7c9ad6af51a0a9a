/**
 * Starts programs in the same way on every system. On Windows, npm, pnpm and the programs in
 * node_modules/.bin are batch files, which only cmd.exe can run. This file cannot use a library,
 * because it runs before anything is installed.
 */

/** Returns the three arguments for `spawn` or `execFileSync`. `program` is a name on the PATH. */
export function spawnArguments([program, ...args], options, platform = process.platform) {
  if (platform !== 'win32' || program === 'node') return [program, args, options];
  // A batch file that is called by a quoted name does not find its own folder.
  return [[program, ...args.map(quote)].join(' '), [], { ...options, shell: true }];
}

/** Within quotes, cmd.exe interprets only %NAME%. Backslashes are special only before a quote. */
function quote(arg) {
  return `"${arg.replaceAll(/(\\+)(?="|$)/g, '$1$1').replaceAll('"', '""')}"`;
}
