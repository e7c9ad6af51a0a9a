import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** Whether the package in this folder has C++. */
export const isNative = (folder: string): boolean => existsSync(path.join(folder, 'native'));

/** The folders of the packages with C++ that this one needs, itself included. */
export function nativeFolders(folder: string): string[] {
  const text = readFileSync(path.join(folder, 'package.json'), 'utf8');
  const { dependencies = {} } = JSON.parse(text) as { dependencies?: Record<string, string> };
  const ours = Object.keys(dependencies).filter((name) => name.startsWith('@rsl/'));
  const folders = ours.map((name) => path.join(folder, '../../../packages', name.slice(5)));
  return [folder, ...folders].filter(isNative);
}
