/** Replaces properties of global objects for the duration of one synchronous call. */

export type Patch = readonly [owner: object, key: string, replacement: unknown];

/**
 * Calls `run` with the patches applied, and then restores the originals. Properties that are
 * read-only, for example under `--frozen-intrinsics`, are not patched.
 */
export function withPatches<T>(patches: readonly Patch[], run: () => T): T {
  const originals = patches.map(([owner, key]): unknown => Reflect.get(owner, key));
  for (const [owner, key, replacement] of patches) Reflect.set(owner, key, replacement);
  try {
    return run();
  } finally {
    patches.forEach(([owner, key], i) => Reflect.set(owner, key, originals[i]));
  }
}
