/** `npm run check -- code-blocks [files…]`: checks the code in the documentation. */
import { allFiles, read } from '../../repo/conventions/source-files.ts';
import { checkFiles } from './check.ts';

// STYLE.md is not on the site. It quotes fragments of the source, and examples of bad code.
const isChecked = (path: string): boolean =>
  /\.md$|^examples\/.*\.(ts|mjs)$/.test(path) && path !== 'STYLE.md';

const paths = process.argv.length > 2 ? process.argv.slice(2) : allFiles().filter(isChecked);
const { problems, summary } = await checkFiles(new Map(paths.map((path) => [path, read(path)])));
for (const problem of problems) console.error(problem);
console.log(`${summary}: ${problems.length} problems`);
if (problems.length > 0) process.exitCode = 1;
