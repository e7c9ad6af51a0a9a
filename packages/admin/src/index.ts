/**
 * Serves Prometheus metrics, health checks, the status of the group, and a dashboard over HTTP.
 *
 * @module @rsl/admin
 */
export type { DashboardData, GroupOverview, MemberOverview, MemberReport } from './overview.ts';
export { adminHandler } from './admin-handler.ts';
export type * from './api.ts';
// Detects cross-site request forgery and DNS rebinding.
export { findRequestForgery } from './http/forgery.ts';
