/**
 * Loads a package's native addon on first use, so that importing the package works on any platform.
 * The addon is one file, such as `prebuilds/linux-x64.node`, and is shipped prebuilt for the most
 * common platform. On other platforms, the user runs the package's build command. No install script
 * builds the addon, because package managers often block install scripts.
 */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { RslError } from '@rsl/core';
import {
  buildTarget,
  checkedFileOf,
  type NativePackage,
  resolveNativePackage,
} from './native-package.ts';

/**
 * Loads the addon of the package `name`, and casts its exports to `Exports` without a check.
 * `moduleUrl` is the `import.meta.url` of a module in that package. Any thread can call this.
 *
 * @throws RSL_DEVICE_UNAVAILABLE, with build instructions, if the addon is missing or unloadable.
 */
export function loadAddon<Exports>(name: string, moduleUrl: string): Exports {
  checkIsLinux(name);
  const nativePackage = resolveNativePackage(name, moduleUrl);
  if (!existsSync(nativePackage.file)) {
    const problem = `${name} has no native addon for ${buildTarget}`;
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `${problem}; ${formatAdvice(nativePackage)}`);
  }
  let { file } = nativePackage;
  if (CONTRACTS) {
    if (existsSync(checkedFileOf(nativePackage))) file = checkedFileOf(nativePackage);
  }
  try {
    return createRequire(moduleUrl)(file) as Exports;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const problem = `${name}: failed to load the native addon (${reason})`;
    const isForbidden = (cause as NodeJS.ErrnoException).code === 'ERR_DLOPEN_DISABLED';
    const advice = isForbidden
      ? 'remove --no-addons or, under --permission, add --allow-addons'
      : formatAdvice(nativePackage);
    throw new RslError('RSL_DEVICE_UNAVAILABLE', `${problem}; ${advice}`, { cause });
  }
}

/** Throws RSL_DEVICE_UNAVAILABLE on a system for which the package `name` cannot have an addon. */
export function checkIsLinux(name: string): void {
  if (process.platform === 'linux') return;
  const problem = `${name} needs Linux, but this system is ${process.platform}`;
  throw new RslError('RSL_DEVICE_UNAVAILABLE', `${problem}; use the file log and TCP here`);
}

function formatAdvice({ buildCommandLine, debianPackages }: NativePackage): string {
  const install = `apt-get install ${debianPackages.join(' ')}`;
  return `build it with "${buildCommandLine}", which needs a C++ compiler (Debian: ${install})`;
}
