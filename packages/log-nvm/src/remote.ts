/** The module that a replica's worker thread imports; see `Factory.remote`. */
export { remoteNvmLog } from './nvm-log.ts';
