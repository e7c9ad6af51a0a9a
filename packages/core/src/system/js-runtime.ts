/** What the library must know about the JavaScript runtime: Node, Bun or Deno. */
import { permissionError } from '../errors/environment.ts';
import { workerEntryOf } from './worker-entry.ts';

/**
 * What depends on whether Node, Bun or Deno runs the program, and on its flags. The functions are
 * methods of one object, so that the simulator can replace them.
 */
export const jsRuntime = {
  /**
   * Names the runtime, the operating system and the processor, on which the results of functions
   * such as `Math.pow` depend. For example, "Node 20.20.2 (V8 11.3) on linux-x64".
   */
  describe(): string {
    const { bun, deno, node, v8 } = process.versions;
    let name = `Node ${node} (V8 ${v8.split('.', 2).join('.')})`;
    // Bun and Deno also report a version of Node.
    if (bun !== undefined) name = `Bun ${bun}`;
    if (deno !== undefined) name = `Deno ${deno}`;
    return `${name} on ${process.platform}-${process.arch}`;
  },

  /**
   * Throws RSL_UNSUPPORTED_ENVIRONMENT under Node's permission model. A store calls this before it
   * touches a file.
   */
  checkCanSyncFiles(): void {
    if (process.permission === undefined) return;
    throw permissionError(
      'fsync, whatever the --allow flags, so a log or a snapshot cannot be made durable',
    );
  },

  /**
   * Returns the URL to pass to `new Worker` for a module from `resolveWorkerModule`. Throws
   * RSL_UNSUPPORTED_ENVIRONMENT if a bundler has moved the module.
   */
  workerEntryOf,
};
