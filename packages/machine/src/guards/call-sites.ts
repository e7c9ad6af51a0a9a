/** Finds the code that has called a guard. That takes microseconds, so it is for rare events. */
import type { Guard } from './determinism.ts';

/** Returns the stack's frames that have a file, starting with the caller of `guard`. */
export function callSitesOf(guard: Guard): NodeJS.CallSite[] {
  return framesBelow(guard, /* framesMax */ 64).filter((site) => site.getFileName());
}

/** Like `callSitesOf`, but includes the frames of built-in functions. */
export function framesBelow(guard: Guard, framesMax: number): NodeJS.CallSite[] {
  const { stackTraceLimit } = Error;
  const prepare: unknown = Reflect.get(Error, 'prepareStackTrace');
  const holder: { stack?: unknown } = {};
  try {
    Reflect.set(Error, 'stackTraceLimit', framesMax);
    Reflect.set(Error, 'prepareStackTrace', (_: unknown, sites: unknown) => sites);
    Error.captureStackTrace(holder, guard);
    return Array.isArray(holder.stack) ? (holder.stack as NodeJS.CallSite[]) : [];
  } finally {
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    Reflect.set(Error, 'prepareStackTrace', prepare);
  }
}
