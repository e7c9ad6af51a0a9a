/** Builds a package's native addon from its C++ sources. */
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { compile } from './compile.ts';
import { checkIsLinux } from './index.ts';
import { type NativePackage, resolveNativePackage } from './native-package.ts';

export { type CompileOptions, compile, contractsHeader, includeFlag } from './compile.ts';
export { checkedFileOf, type NativePackage, readNativePackage } from './native-package.ts';

/**
 * Implements the build command of package `name`: compiles its addon and prints the outcome.
 * `moduleUrl` is the caller's `import.meta.url`.
 */
export function runBuildCommand(name: string, moduleUrl: string): void {
  try {
    const addon = resolveNativePackage(name, moduleUrl);
    buildAddon(addon);
    console.log(`built ${addon.file}`);
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    process.exitCode = 1;
  }
}

/** Compiles the `.cc` files in the package's `native` folder, excluding subfolders. */
export function buildAddon(addon: NativePackage, flags: readonly string[] = []): void {
  checkIsLinux(addon.name);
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

/** Returns the compiler and linker flags for a Node-API addon. */
export function addonFlags({ folder }: Pick<NativePackage, 'folder'>): readonly string[] {
  // The headers come from npm packages because the local Node installation may not include them.
  // They declare Node-API 8, which Node 20 and later support.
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
    // Report missing symbols when the addon is loaded rather than on first call.
    '-Wl,-z,now',
    // Stay loaded when a worker thread exits, because a signal handler may point into the addon.
    '-Wl,-z,nodelete',
    '-s',
    // Keep the build machine's paths out of the binary.
    `-ffile-prefix-map=${folder}=.`,
  ];
}
