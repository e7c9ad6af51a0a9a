/**
 * The native addon of a package, loaded when it is first needed: importing the package works
 * everywhere. The addon is one file in the package's folder, `prebuilds/linux-x64.node`. The
 * tarball has it for the common machine; elsewhere the package's build command puts it there. There
 * is no install script: package managers refuse to run those, or to install at all.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { DeviceUnavailableError } from '@rsl/core';
import { type NativePackage, resolveNativePackage, buildTarget } from './native-package.ts';

/**
 * What the addon of the package `name` exports; `from` is the `import.meta.url` of a file of that
 * package. On every thread. Nothing checks that `Exports` is what the C++ says.
 *
 * @throws DeviceUnavailableError if it is not there or does not load; says how to build it.
 */
export function loadAddon<Exports>(name: string, from: string): Exports {
  const addon = resolveNativePackage(name, from);
  if (!existsSync(addon.file)) {
    throw new DeviceUnavailableError(
      `${name} has no native addon for ${buildTarget}; ${remedy(addon)}`,
    );
  }
  try {
    return createRequire(from)(addon.file) as Exports;
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new DeviceUnavailableError(
      `${name}: its native addon does not load here (${why}); ${remedy(addon)}`,
      { cause },
    );
  }
}

function remedy({ buildCommandLine, debianPackages }: NativePackage): string {
  if (process.platform !== 'linux') return 'it needs Linux';
  const needs = `apt-get install ${debianPackages.join(' ')}`;
  return `build it with "${buildCommandLine}", which needs a C++ compiler (Debian: ${needs})`;
}
