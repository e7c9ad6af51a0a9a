/**
 * Compiles and runs every example package against the packed tarballs in an empty folder, as a user
 * would, and compiles all published type declarations. Prints a JSON summary as the last line.
 * With `--megabytes <n>`, also runs each script named `large` with a state of that size.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  installDependencies,
  listExamples,
  mainScriptOf,
  readManifest,
  runScript,
} from './example-project.ts';
import {
  copyExample,
  npmNameOf,
  withTempDir,
  packages,
  packTarballs,
  root,
  run,
  StepTimer,
} from './tarballs.ts';

const { positionals: requestedNames, values } = parseArgs({
  options: { megabytes: { type: 'string' } },
  allowPositionals: true,
});
const isLarge = values.megabytes !== undefined;
const names = listExamples(root).filter(
  (name) => requestedNames.length === 0 || requestedNames.includes(name),
);

await withTempDir('examples', (folder) => {
  const timer = new StepTimer();
  const sources = names.map((name) => join(root, 'examples', name));
  timer.time('install', () =>
    installDependencies(folder, sources, packTarballs(folder, ['server'])),
  );
  timer.time('types', () => checkTypes(folder));
  for (const name of names) {
    const cwd = join(folder, name);
    copyExample(name, cwd);
    console.log(`--- ${name}`);
    const runTimed = (label: string, ...args: string[]): void =>
      console.log(timer.time(label, () => runScript(cwd, args, isLarge)));
    runTimed(name, mainScriptOf(cwd));
    if (isLarge && 'large' in readManifest(cwd).scripts)
      runTimed(`${name}, large`, 'large', '--', `--megabytes=${values.megabytes}`);
  }
  console.log(JSON.stringify({ examples: names, seconds: timer.secondsByStep }));
});

/** Compiles an import of every entry point, with `skipLibCheck` off and without the DOM's types. */
function checkTypes(cwd: string): void {
  const entryPoints = packages.flatMap((name) => {
    const text = readFileSync(join(cwd, 'node_modules', npmNameOf(name), 'package.json'), 'utf8');
    return Object.keys((JSON.parse(text) as { exports: object }).exports)
      .filter((path) => path !== './package.json')
      .map((path) => `${npmNameOf(name)}${path.slice(1)}`);
  });
  const lines = entryPoints.map((path, i) => `export * as entry${i} from '${path}';\n`);
  writeFileSync(join(cwd, 'entry-points.ts'), lines.join(''));
  const options = '--noEmit --strict --skipLibCheck false --module nodenext --lib es2023';
  const tsc = join(cwd, 'node_modules/.bin/tsc');
  run(tsc, [...options.split(' '), '--types', 'node', 'entry-points.ts'], cwd);
}
