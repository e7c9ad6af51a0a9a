/** Replaces properties of global objects for the duration of one synchronous call. */

export type Patch = readonly [owner: object, key: string, replacement: unknown];

/** A property that cannot be written, as under `--frozen-intrinsics`, is left as it is. */
export function withPatches<T>(patches: readonly Patch[], run: () => T): T {
  const originals = patches.map(([owner, key]): unknown => Reflect.get(owner, key));
  for (const [owner, key, replacement] of patches) Reflect.set(owner, key, replacement);
  try {
    return run();
  } finally {
    patches.forEach(([owner, key], i) => Reflect.set(owner, key, originals[i]));
  }
}
