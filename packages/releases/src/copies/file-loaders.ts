/**
 * Replaces the two helpers with which a bundle runs a required file, on its first use. That use may
 * be in a handler, and in a different one after a restart. So the file's top-level code must not
 * take the handler's random numbers, and a file that has thrown must throw again.
 */

/** esbuild puts these first. It numbers their parameters if the code uses the same names. */
const esbuildHelpers = [
  /var __commonJS=\(\w+,\w+\)=>function __require\d*\(\)\{try\{[^;]+\};/,
  /var __esm=\(\w+,\w+,\w+\)=>function __init\d*\(\)\{if[^;]+;try\{[^;]+\};/,
];

/** Spaces keep the columns that the source map has. */
export const replaceFileLoaders = (code: string): string =>
  esbuildHelpers.reduce(
    (text, helper) => text.replace(helper, ({ length }) => ' '.repeat(length)),
    code,
  );

type FileFunction = (exports: unknown, module: object) => void;

/** Returns the helpers for one evaluation. `load` runs the top-level code of a file. */
export function createFileLoaders(
  load: (run: () => void, path: string) => void,
): Record<string, unknown> {
  const createLoader = (wrapper: Record<string, FileFunction>) => {
    const [[path, runFile]] = Object.entries(wrapper) as [[string, FileFunction]];
    let module: { exports: unknown } | undefined;
    return (): unknown => {
      if (module !== undefined) return module.exports;
      const loading = (module = { exports: {} });
      try {
        load(() => runFile(loading.exports, loading), path);
      } catch (error) {
        module = undefined;
        throw error;
      }
      return loading.exports;
    };
  };
  return { __commonJS: createLoader, __esm: createLoader };
}
