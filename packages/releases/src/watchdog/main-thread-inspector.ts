/**
 * Asks the main thread where it is, and whether a debugger may attach. V8's inspector interrupts
 * JavaScript and regular expressions for that, and runs none of the application's code.
 */
import type { Runtime } from 'node:inspector';
import { basename, dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspectorUrlKey } from './watched-work.ts';

export interface Inspection {
  /** Undefined if the main thread has not answered. */
  readonly isDebugged: boolean | undefined;
  /** The innermost frames in the machine's code, such as `parse (/app/tags.js:12:3)`. */
  readonly stack: readonly string[];
  /** The innermost of those in the application's own files, or else of all. May be empty. */
  readonly place: string;
}

/** A thread that is blocked in native code does not answer. */
const answerMsMax = 1_000;
const framesMax = 10;

/** The data directory has the copies of the machine's code. */
export async function inspectMainThread(readDataDir: () => string): Promise<Inspection> {
  const { frames = [], isDebugged } = await ask().catch(() => ({}) as Partial<Answer>);
  const found = await mapFrames(frames, readDataDir).catch(() => []);
  const place = (found.find(({ isOwn }) => isOwn) ?? found[0])?.text ?? '';
  const stack = found.filter(({ text }, i) => i < framesMax || text === place);
  return { isDebugged, stack: [...new Set(stack.map(({ text }) => text))], place };
}

interface Answer {
  readonly isDebugged: boolean;
  readonly frames: readonly Runtime.CallFrame[];
}

/** Rejects if the runtime has no inspector. */
async function ask(): Promise<Partial<Answer>> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connectToMainThread();
  const evaluate = async (): Promise<Answer> => {
    await session.post('Runtime.enable');
    // An `Error` would run the application's `prepareStackTrace`.
    const { exceptionDetails } = await session.post('Runtime.evaluate', { expression: 'throw 0' });
    // The symbol is missing if the nodes run on another thread. No handler is interrupted then.
    const saved = `globalThis[Symbol.for('${inspectorUrlKey}')]`;
    const url = await session.post('Runtime.evaluate', {
      expression: `(${saved} ?? require('node:inspector').url)()`,
      includeCommandLineAPI: true,
    });
    const frames = exceptionDetails?.stackTrace?.callFrames ?? [];
    return { isDebugged: url.result.type === 'string', frames };
  };
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<object>((resolve) => (timer = setTimeout(resolve, answerMsMax, {})));
  try {
    return await Promise.race([evaluate(), timeout]);
  } finally {
    clearTimeout(timer);
    session.disconnect();
  }
}

/** Keeps the frames that are in a copy, and points them to the source files. */
async function mapFrames(frames: readonly Runtime.CallFrame[], readDataDir: () => string) {
  // These load much of the library, which a healthy process's watchdog never needs.
  const { CopyFiles } = await import('../copies/copy-files.ts');
  const { CopySourceMap, releaseOfScript } = await import('../copies/source-map.ts');
  const maps = new Map<string, InstanceType<typeof CopySourceMap> | undefined>();
  return frames.flatMap(({ columnNumber, functionName, lineNumber, url }) => {
    const script = url.startsWith('file:') ? fileURLToPath(url) : url;
    const id = releaseOfScript(basename(script));
    if (id === undefined) return [];
    if (!maps.has(id)) {
      const copy = new CopyFiles(readDataDir()).read(id);
      maps.set(id, copy && new CopySourceMap(copy, dirname(script)));
    }
    const position = maps.get(id)?.find(lineNumber + 1, columnNumber + 1);
    if (position === undefined) return [];
    const { column, file, isOwn, line } = position;
    return { isOwn, text: `${functionName || '<anonymous>'} (${file}:${line}:${column})` };
  });
}
