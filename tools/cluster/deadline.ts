/**
 * The timeout for anything that a test waits for. It only detects a hang: it is far longer than a
 * slow or emulated machine needs, so no result depends on speed.
 */
import pWaitFor, { type Options } from 'p-wait-for';

export const hangTimeoutMs = 300_000;

/** Returns options for `pWaitFor` whose timeout error describes what was expected. */
export function waitOptions(description: string, intervalMs = 20): Options<never> {
  const message = `Timed out after ${hangTimeoutMs / 1_000} s waiting for ${description}.`;
  return { interval: intervalMs, timeout: { milliseconds: hangTimeoutMs, message } };
}

/** Polls until `isDone` returns true. A poll that throws counts as false: a server may be down. */
export async function waitUntil(
  description: string,
  isDone: () => boolean | Promise<boolean>,
  intervalMs?: number,
): Promise<void> {
  const poll = async (): Promise<boolean> => isDone();
  await pWaitFor(() => poll().catch(() => false), waitOptions(description, intervalMs));
}
