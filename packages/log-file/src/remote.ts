/** The module that a replica's worker thread imports; see `Factory.remote`. */
export { remoteFileLog } from './file-log.ts';
