/** Reads the files that go into a copy, and finds the package to which each belongs. */
import fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { decodeText } from '@rsl/core/protocol';

export interface Package {
  readonly folder: string;
  readonly name: string;
  readonly version: unknown;
  /** True for the application and its workspace packages, however those were installed. */
  readonly isOwn: boolean;
}

/** `pnpm deploy` copies a workspace package to such a folder. */
const deployedFolder = /[\\/]\.pnpm[\\/][^\\/]+@file\+(?![^\\/]*\.tgz)/;

/** All paths are real and absolute. */
export class Sources {
  readonly module: string;
  readonly folder: string;
  /** The files that have been read. */
  readonly texts = new Map<string, string>();
  readonly #packages = new Map<string, Package>();

  constructor(module: string) {
    this.module = module;
    this.folder = dirname(module);
  }

  read(file: string): string {
    const text = this.texts.get(file) ?? fs.readFileSync(file, 'utf8');
    this.texts.set(file, text);
    return text;
  }

  /** The application may itself be an installed package. */
  isOwn(file: string): boolean {
    return this.packageOf(file).isOwn || this.isInModulePackage(file);
  }

  isInModulePackage(file: string): boolean {
    return this.packageOf(file) === this.packageOf(this.module);
  }

  packageOf(path: string): Package {
    const folder = dirname(path);
    const found = this.#packages.get(folder) ?? packageAt(folder) ?? this.packageOf(folder);
    this.#packages.set(folder, found);
    return found;
  }
}

/** Returns undefined unless `folder` is the root of a package, or of the file system. */
function packageAt(folder: string): Package | undefined {
  const parent = dirname(folder);
  const isScoped = basename(parent).startsWith('@');
  const isInstalled = basename(isScoped ? dirname(parent) : parent) === 'node_modules';
  if (!isInstalled && folder.split(/[\\/]/).includes('node_modules')) return undefined;
  const { name, private: isPrivate, version } = readManifest(folder);
  if (!isInstalled && typeof name !== 'string' && parent !== folder) return undefined;
  const isOwn = !isInstalled || isPrivate === true || deployedFolder.test(folder);
  return { folder, name: typeof name === 'string' ? name : basename(folder), version, isOwn };
}

export function readManifest(folder: string): Record<string, unknown> {
  try {
    const file = join(folder, 'package.json');
    return { ...JSON.parse(decodeText(file, fs.readFileSync(file))) };
  } catch {
    return {}; // If a broken manifest matters, esbuild reports it.
  }
}

/** Returns undefined unless `specifier` names a package. */
export const packageNameOf = (specifier: string): string | undefined =>
  /^(@[^/]+\/)?[\w-][^/:]*(?=\/|$)/.exec(specifier)?.[0];
