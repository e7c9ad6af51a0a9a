/**
 * Lets the code of a machine change while its group runs.
 *
 * @module @rsl/releases
 */
export { withReleases } from './copies/release-copies.ts';
