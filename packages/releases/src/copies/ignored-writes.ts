/**
 * Decides whether a copy of a release (see copy.ts) may write to a frozen object without an error.
 * The copy itself is strict code, but external packages and generated code need not be, and
 * `Reflect.set` only returns false. The search is textual, and a false match costs only speed.
 */
import { isBuiltin } from 'node:module';
import { type Copy, ownProcessRequest } from './copy.ts';
import type { CopySourceMap } from './source-map.ts';

/** What follows a name that is called or passed on, in code without spaces. */
const asValue = '(?=[(,;)}[|&?:]|$)';
const suspects = new RegExp(
  [
    // `Function('return this')` is the usual way to find the global object.
    `(?<!instanceof |[=!]==?)\\b(?:Function|eval)${asValue}(?!\\(["']return this;?["']\\))`,
    `\\bFunction\\.(?:apply|call|bind)\\(`,
    `\\.constructor\\(["'\`]`,
    `(?<!typeof )\\bReflect${asValue}`,
    '\\bReflect\\.(?:set|deleteProperty|defineProperty|setPrototypeOf)\\b',
  ].join('|'),
  'gm',
);

/** zod generates parsers that write only to their results. lodash generates only templates. */
const harmlessFile = /node_modules[\\/](?:zod|lodash|lodash-es)[\\/]/;
const lodashFile = /node_modules[\\/]lodash/;

export function mayIgnoreWrites({ code, requests }: Copy, map: CopySourceMap): boolean {
  if (!Object.keys(requests).every(isStrictModule)) return true;
  let hasLodash = false;
  for (const file of filesOfMatches(code, suspects, map)) {
    if (!harmlessFile.test(file)) return true;
    hasLodash ||= lodashFile.test(file);
  }
  if (!hasLodash) return false;
  const callers = filesOfMatches(code, /\btemplate\w*(?:\.default)?\)?\(/g, map);
  return callers.some((file) => !harmlessFile.test(file));
}

const isStrictModule = (request: string): boolean =>
  request === ownProcessRequest ||
  request.startsWith('@rsl/') ||
  (isBuiltin(request) && !/^(node:)?vm$/.test(request));

function filesOfMatches(code: string, pattern: RegExp, map: CopySourceMap): string[] {
  return code.split('\n').flatMap((text, i) =>
    // The script has one line before the code.
    Array.from(text.matchAll(pattern), ({ index }) => map.find(i + 2, index + 1)?.file ?? ''),
  );
}
