/**
 * Lets the code of a machine from `defineMachine` change while its group runs. `keepReleases`
 * prepares a machine for a replica, and `withReleases` for offline tools.
 *
 * @module @rsl/releases
 */
export { withReleases } from './copies/release-copies.ts';
export { keepReleases, type KeepReleasesOptions } from './keep-releases.ts';
