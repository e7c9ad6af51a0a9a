/**
 * Checks that the production builds contain no trace of a contract. Also checks that the
 * development builds contain every contract sentence, which shows that the search works.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const contractPattern =
  /\b(requires|ensures|invariant)\d*\(|\bclass ContractViolation\b|\bCONTRACTS\b/;

/** Matches a string literal that starts with a contract ID, such as `'2a-3: …'`. */
const sentencePattern = /(['"])((?:[a-z0-9]+(?:-[a-z]+)*-[1-9]\d*|I[1-9]\d*): [^'"\n]+)\1/g;

const problems = [];
let checkedFiles = 0;
let contractCount = 0;
for (const folder of ['packages', 'apps'].flatMap(packagesIn)) {
  const { name, private: isPrivate } = JSON.parse(read(join(folder, 'package.json')));
  if (isPrivate) continue;

  const production = listScripts(join(folder, 'dist/production'));
  const development = listScripts(join(folder, 'dist/development'));
  if (production.length === 0 || development.length === 0) problems.push(`${name} is not built`);

  const sources = listScripts(join(folder, 'src'))
    .filter((file) => !file.endsWith('.test.ts'))
    .map(read)
    .filter((source) => source.includes("from '@rsl/contracts'"));
  const sentences = sources.flatMap((source) =>
    [...source.matchAll(sentencePattern)].map(([, , s]) => s),
  );
  for (const file of production) {
    const match = contractPattern.exec(read(file));
    if (match !== null) problems.push(`${file} contains ${match[0]}`);
    for (const leftover of findSentences(file, sentences))
      problems.push(`${file} contains "${leftover}"`);
  }
  if (sources.length > 0 && !development.some((file) => contractPattern.test(read(file)))) {
    problems.push(`${name} uses contracts, but its development build has none`);
  }
  const inDevelopment = new Set(development.flatMap((file) => findSentences(file, sentences)));
  for (const missing of sentences.filter((sentence) => !inDevelopment.has(sentence))) {
    problems.push(`the development build of ${name} lacks "${missing}"`);
  }
  contractCount += sentences.length;
  checkedFiles += production.length;
}
if (contractCount === 0) problems.push('the search found no contract in the sources');
for (const line of problems) console.error(line);
console.log(
  `${checkedFiles} production files, ${contractCount} contracts, ${problems.length} problems`,
);
process.exitCode = problems.length === 0 && checkedFiles > 0 && contractCount > 0 ? 0 : 1;

/** Returns the sentences that a built file contains, allowing for Unicode escapes. */
function findSentences(file, sentences) {
  const built = read(file).replace(/\\u([0-9a-fA-F]{4})/g, (_, code) =>
    String.fromCharCode(Number.parseInt(code, 16)),
  );
  return sentences.filter((sentence) => built.includes(sentence));
}

function packagesIn(folder) {
  return readdirSync(join(root, folder))
    .map((name) => join(folder, name))
    .filter((path) => existsSync(join(root, path, 'package.json')));
}

function listScripts(folder) {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { recursive: true })
    .filter((file) => /\.(js|ts)$/.test(file) && !file.endsWith('.d.ts'))
    .map((file) => join(folder, file));
}

function read(file) {
  return readFileSync(join(root, file), 'utf8');
}
