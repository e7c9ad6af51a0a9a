/** The module that a replica's worker thread imports; see `Factory.remote`. */
export { remoteTcp } from './factories.ts';
