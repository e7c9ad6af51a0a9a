/**
 * `node launch.mjs <file> [arguments]` runs a TypeScript file of this folder. With `--import`, each
 * of the hundreds of worker threads would also start the loader, which built packages do not need.
 */
await import('../../repo/build/run-sources.mjs');
await import(`./${process.argv.splice(2, 1)[0]}`);
