/**
 * Keeps an *image* of each script that runs repeatedly: a copy of the Lua engine's memory just
 * after compilation, from which later runs start.
 *
 * A run from an image takes fewer steps, so replicas must agree on which scripts have one. The list
 * of scripts is therefore part of the replicated state. The images are not: each depends only on
 * its source, so a replica that has loaded a snapshot makes them again, without charging the steps.
 * The list therefore limits the total of those steps too.
 */

export interface MemoryImage {
  /** The memory up to its last byte that is not zero. */
  readonly bytes: Buffer;
  readonly pages: number;
}

export interface CompiledScript {
  /** Two sources can have the same SHA-1 hash. */
  readonly source: string;
  readonly imageBytes: number;
  readonly compileSteps: number;
  image?: MemoryImage;
}

/** Stands for a script that has run only once, as many scripts do. */
export const uncompiledScript: CompiledScript = { source: '', imageBytes: 0, compileSteps: 0 };

/**
 * All images together take no longer to make than one script may run. A change to these numbers
 * needs a new application version.
 */
export const compiledScriptLimits = { countMax: 256, compileStepsMax: 2_500_000 } as const;

export class CompiledScripts {
  /** The scripts by SHA-1 hash, least recently run first. */
  readonly scripts = new Map<string, CompiledScript>();
  /** The size of the images and their sources. */
  bytes = 0;
  #compileSteps = 0;
  readonly #bytesMax: () => number;

  constructor(bytesMax: () => number) {
    this.#bytesMax = bytesMax;
  }

  /** Makes the script the newest one, and evicts the oldest ones to make room for it. */
  renew(sha: string, script: CompiledScript): void {
    this.#remove(sha);
    this.scripts.set(sha, script);
    this.#count(script, 1);
    this.trim();
  }

  trim(bytesMax = this.#bytesMax()): void {
    const { compileStepsMax, countMax } = compiledScriptLimits;
    while (
      this.scripts.size > countMax ||
      this.bytes > bytesMax ||
      this.#compileSteps > compileStepsMax
    )
      this.#remove(this.scripts.keys().next().value as string);
  }

  #remove(sha: string): void {
    this.#count(this.scripts.get(sha) ?? uncompiledScript, -1);
    this.scripts.delete(sha);
  }

  #count({ compileSteps, imageBytes, source }: CompiledScript, sign: 1 | -1): void {
    this.bytes += sign * (imageBytes + source.length);
    this.#compileSteps += sign * compileSteps;
  }
}
