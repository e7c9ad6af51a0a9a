/**
 * Serves Prometheus metrics, health checks, the status of the group, and a dashboard over HTTP.
 *
 * @module @rsl/admin
 */
export { adminHandler } from './admin-handler.ts';
export type * from './api.ts';
export { dashboardHandler } from './dashboard-handler.ts';
// Detects cross-site request forgery and DNS rebinding.
export { findRequestForgery } from './http/forgery.ts';
