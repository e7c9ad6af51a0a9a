/** Computes a release's ID, which must not depend on how or where its packages are installed. */
import { createHash } from 'node:crypto';
import type { Bundle } from './bundler.ts';
import type { Sources } from './sources.ts';

/** esbuild names the function around a file after its path. A tsconfig.json adds a directive. */
const wrapperStart = /\(\{("(?:[^"\\\n]|\\.)*")(\([\w,]*\)\{)(?:"use strict";?)?/g;
/** It names these variables after a file, or after the folder of a file called `index`. */
const derivedName = /\b(?<!\\)(?:(?:require|init)_\w+|\w+_(?:exports|default)\d*)\b/g;
/** Is much faster to search for. */
const derivedPart = /require_|init_|_exports|_default/;

export function releaseIdOf({ code, inputs }: Bundle, index: number, sources: Sources): string {
  const paths = new Set(inputs.map((path) => JSON.stringify(path)));
  const withoutPaths = code.replace(wrapperStart, (text, path: string, rest: string) =>
    paths.has(path) ? `({""${rest}` : text,
  );
  // A word that occurs in a source file may be a string or a property, whose spelling matters.
  const texts = [...sources.texts.values()].filter((text) => derivedPart.test(text));
  const written = new Set(texts.flatMap((text) => text.match(derivedName) ?? []));
  // So may a word that is not declared, because esbuild joins and unescapes strings.
  const declarations = code.match(/\b(?:var |function[ *])[\w$,]+/g) ?? [];
  const declared = new Set(declarations.join().match(derivedName));
  const numbers = new Map<string, number>();
  const withoutNames = withoutPaths.replace(derivedName, (name) => {
    if (written.has(name) || !declared.has(name)) return name;
    if (!numbers.has(name)) numbers.set(name, numbers.size);
    return `\0${numbers.get(name)}`;
  });
  return createHash('sha256').update(`${index}\n${withoutNames}`).digest('hex').slice(0, 16);
}
