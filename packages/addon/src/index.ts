/**
 * Loads a package's native addon on first use, so that importing the package works on any platform.
 * The addon is one file, such as `prebuilds/linux-x64.node`, and is shipped prebuilt for the most
 * common platform. On other platforms, the user runs the package's build command. No install script
 * builds the addon, because package managers often block install scripts.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { RslError } from '@rsl/core';
import { type NativePackage, resolveNativePackage, buildTarget } from './native-package.ts';

/**
 * Loads the addon of the package `name`, and casts its exports to `Exports` without a check.
 * `moduleUrl` is the `import.meta.url` of a module in that package. Any thread can call this.
 *
 * @throws RSL_DEVICE_UNAVAILABLE, with build instructions, if the addon is missing or unloadable.
 */
export function loadAddon<Exports>(name: string, moduleUrl: string): Exports {
  const nativePackage = resolveNativePackage(name, moduleUrl);
  if (!existsSync(nativePackage.file)) {
    const problem = `${name} has no native addon for ${buildTarget}`;
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `${problem}; ${formatAdvice(nativePackage)}`);
  }
  try {
    return createRequire(moduleUrl)(nativePackage.file) as Exports;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const problem = `${name}: failed to load the native addon (${reason})`;
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `${problem}; ${formatAdvice(nativePackage)}`, {
      cause,
    });
  }
}

function formatAdvice({ buildCommandLine, debianPackages }: NativePackage): string {
  if (process.platform !== 'linux') return 'only Linux is supported';
  const install = `apt-get install ${debianPackages.join(' ')}`;
  return `build it with "${buildCommandLine}", which needs a C++ compiler (Debian: ${install})`;
}
