/** Finds the code that has called a guard. That takes microseconds, so it is for rare events. */
import type { Guard } from './determinism.ts';

const framesMax = 64;

/** Returns the stack's frames that have a file, starting with the caller of `guard`. */
export function callSitesOf(guard: Guard): NodeJS.CallSite[] {
  const { stackTraceLimit } = Error;
  const prepare: unknown = Reflect.get(Error, 'prepareStackTrace');
  const holder: { stack?: unknown } = {};
  try {
    Reflect.set(Error, 'stackTraceLimit', framesMax);
    Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: unknown) => sites);
    Error.captureStackTrace(holder, guard);
    const sites = Array.isArray(holder.stack) ? (holder.stack as NodeJS.CallSite[]) : [];
    return sites.filter((site) => site.getFileName());
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    Reflect.set(Error, 'prepareStackTrace', prepare);
  }
}
