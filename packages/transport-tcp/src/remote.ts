/** A replica's worker thread imports this module to recreate the TCP transport's factory. */
export { remoteTcp } from './factories.ts';
