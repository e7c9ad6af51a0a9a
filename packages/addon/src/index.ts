/**
 * Loads a package's native addon on first use, so that importing the package works on any platform.
 * The addon is one file, such as `prebuilds/linux-x64.node`. It ships prebuilt for the most common
 * platform; elsewhere the user runs the package's build command. There is no install script,
 * because package managers often block them.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { DeviceUnavailableError } from '@rsl/core';
import { type NativePackage, resolveNativePackage, buildTarget } from './native-package.ts';

/**
 * Returns the exports of package `name`'s addon, cast to `Exports` without a check. `moduleUrl` is
 * the `import.meta.url` of a module in that package. Works on any thread.
 *
 * @throws DeviceUnavailableError, with build instructions, if the addon is missing or unloadable.
 */
export function loadAddon<Exports>(name: string, moduleUrl: string): Exports {
  const addon = resolveNativePackage(name, moduleUrl);
  if (!existsSync(addon.file)) {
    const problem = `${name} has no native addon for ${buildTarget}`;
    throw new DeviceUnavailableError(`${problem}; ${formatAdvice(addon)}`);
  }
  try {
    return createRequire(moduleUrl)(addon.file) as Exports;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const problem = `${name}: failed to load the native addon (${reason})`;
    throw new DeviceUnavailableError(`${problem}; ${formatAdvice(addon)}`, { cause });
  }
}

function formatAdvice({ buildCommandLine, debianPackages }: NativePackage): string {
  if (process.platform !== 'linux') return 'only Linux is supported';
  const install = `apt-get install ${debianPackages.join(' ')}`;
  return `build it with "${buildCommandLine}", which needs a C++ compiler (Debian: ${install})`;
}
