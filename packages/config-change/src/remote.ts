/** The module that a replica's worker thread imports; see `Factory.remote`. */
export { configChangeWorkerEntry } from './config-change.ts';
