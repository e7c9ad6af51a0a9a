/**
 * The timeout for anything that a test waits for. It only detects a hang: it is far longer than a
 * slow or emulated machine needs, so no result depends on speed.
 */
import type { Options } from 'p-wait-for';

export const hangTimeoutMs = 300_000;

/** Returns options for `pWaitFor` whose timeout error describes what was expected. */
export function waitOptions(description: string, intervalMs = 20): Options<never> {
  const message = `Timed out after ${hangTimeoutMs / 1_000} s waiting for ${description}.`;
  return { interval: intervalMs, timeout: { milliseconds: hangTimeoutMs, message } };
}
