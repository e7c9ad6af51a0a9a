import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { compile } from './compile.ts';
import { type NativePackage, resolveNativePackage } from './native-package.ts';

export { type CompileOptions, compile } from './compile.ts';
export { type NativePackage, readNativePackage } from './native-package.ts';

/**
 * The main program of a package's build command: builds the addon on this machine and exits.
 */
export function runBuildCommand(name: string, from: string): void {
  try {
    const addon = resolveNativePackage(name, from);
    buildAddon(addon);
    console.log(`built ${addon.file}`);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}

/** Compiles each `.cc` file in the package's folder `native`, but none in folders below. */
export function buildAddon(addon: NativePackage, flags: readonly string[] = []): void {
  const native = path.join(addon.folder, 'native');
  compile({
    sources: readdirSync(native)
      .filter((name) => name.endsWith('.cc'))
      .toSorted()
      .map((name) => path.join(native, name)),
    output: addon.file,
    flags: [...addonFlags(addon), ...flags],
    headers: addon.headers,
  });
}

export function addonFlags({ folder }: Pick<NativePackage, 'folder'>): readonly string[] {
  // Headers come from packages, not from the Node that is here: that may have none, and would have
  // to fetch them. They declare what Node-API 8 has, which is in every Node from 20 on.
  const { resolve } = createRequire(path.join(folder, 'package.json'));
  const nodeApi = path.join(path.dirname(resolve('node-api-headers/package.json')), 'include');
  const addonApi = path.dirname(resolve('node-addon-api/package.json'));
  return [
    '-shared',
    '-fPIC',
    '-pthread',
    '-fvisibility=hidden',
    `-isystem${nodeApi}`,
    `-isystem${addonApi}`,
    '-DNAPI_VERSION=8',
    '-DNAPI_CPP_EXCEPTIONS',
    // What another machine lacks is found out when the addon is loaded, not when it is called.
    '-Wl,-z,now',
    '-s',
    // No path of this machine is left in the file.
    `-ffile-prefix-map=${folder}=.`,
  ];
}
