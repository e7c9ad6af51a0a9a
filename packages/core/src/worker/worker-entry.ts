/** Makes a worker thread start however the process itself was started. */

/**
 * Returns the URL to pass to `new Worker` in order to run the module `file`. A worker inherits the
 * flags of its process, and under `--input-type` (as in `node --input-type=module -e …`) Node
 * refuses a file as the entry point. An entry point that only imports the file is accepted.
 */
export const workerEntryOf = (file: URL): URL =>
  new URL(`data:text/javascript,${encodeURIComponent(`import ${JSON.stringify(file.href)};`)}`);
