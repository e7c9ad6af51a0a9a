/** Reads the steps that the guide shows, so that the recipes run exactly those. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../packages/tarballs.ts';

const page = 'docs/guide/toolchains.md';

/** Returns the code block that follows the comment `<!-- recipe: NAME -->`. */
export function readBlock(name: string): string {
  const pattern = new RegExp(`^<!-- recipe: ${name} -->\n\`{3}\\w+\n(.*?)^\`{3}$`, 'ms');
  const code = pattern.exec(readFileSync(join(root, page), 'utf8'))?.[1];
  if (code === undefined) throw new Error(`${page} has no block after <!-- recipe: ${name} -->`);
  return code;
}

/** Returns each command of a shell block. */
export const readCommands = (name: string): string[] =>
  readBlock(name)
    .replaceAll(/\\\n */g, '')
    .trim()
    .split('\n');
