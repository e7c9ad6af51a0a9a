/**
 * A module hook that replaces type annotations with spaces, so stack traces need no source map.
 *
 * Node would strip the types again in each of the hundreds of threads and processes that the tests
 * start. This hook caches its output by content, and loads the parser only on a cache miss.
 */
import { hash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const cache = fileURLToPath(new URL('../../../node_modules/.cache/strip-types', import.meta.url));

export function load(url, context, nextLoad) {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return nextLoad(url, context);
  const source = readFileSync(new URL(url), 'utf8');
  const cached = `${cache}/${hash('sha256', source)}`;
  if (!existsSync(cached)) writeAtomically(cached, stripTypes(source, url));
  return { format: 'module', source: readFileSync(cached), shortCircuit: true };
}

function stripTypes(source, url) {
  const { default: blankSpace } = createRequire(import.meta.url)('ts-blank-space');
  return blankSpace(source, (node) => {
    const text = source.slice(node.pos, node.end).trim();
    throw new SyntaxError(`${url} uses TypeScript syntax that cannot be erased: ${text}`);
  });
}

function writeAtomically(file, text) {
  mkdirSync(cache, { recursive: true });
  const tempFile = `${file}.${randomUUID()}`;
  writeFileSync(tempFile, text);
  renameSync(tempFile, file);
}
