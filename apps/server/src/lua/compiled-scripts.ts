/**
 * Keeps an *image* of each script that runs repeatedly: a copy of the Lua engine's memory just
 * after compilation, from which later runs start.
 *
 * A run from an image takes fewer steps, so replicas must agree on which scripts have one. The list
 * of scripts is therefore part of the replicated state. The images are not: each depends only on
 * its source, so a replica that has loaded a snapshot makes them again, without charging the steps.
 */

export interface MemoryImage {
  /** The memory up to its last byte that is not zero. */
  readonly bytes: Buffer;
  readonly pages: number;
}

export interface CompiledScript {
  /** The size of the image. 0 if the script has run only once, as many scripts do. */
  readonly imageBytes: number;
  image?: MemoryImage;
  /** The source of the image. Two sources can have the same SHA-1 hash. */
  source?: string;
}

/** A change to these numbers needs a new application version. */
export const compiledScriptLimits = { countMax: 256, bytesMax: 16 * 1024 * 1024 } as const;

export class CompiledScripts {
  /** The scripts by SHA-1 hash, least recently run first. */
  readonly scripts = new Map<string, CompiledScript>();
  #bytes = 0;

  /** Makes the script the newest one, and evicts the oldest ones to make room for it. */
  renew(sha: string, script: CompiledScript): void {
    const { bytesMax, countMax } = compiledScriptLimits;
    this.#remove(sha);
    this.#bytes += script.imageBytes;
    if (this.scripts.size >= countMax || this.#bytes > bytesMax) {
      for (const oldest of this.scripts.keys()) {
        this.#remove(oldest);
        if (this.#bytes <= bytesMax) break;
      }
    }
    this.scripts.set(sha, script);
  }

  #remove(sha: string): void {
    this.#bytes -= this.scripts.get(sha)?.imageBytes ?? 0;
    this.scripts.delete(sha);
  }
}
