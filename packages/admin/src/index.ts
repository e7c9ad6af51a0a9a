/**
 * Serves Prometheus metrics, health checks, the status of the group, and a dashboard over HTTP.
 *
 * @module @rsl/admin
 */
export type * from './overview.ts';
