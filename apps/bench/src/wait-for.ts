/** Polls for a value, with a deadline and an error that says what was expected. */
import pWaitFor from 'p-wait-for';

/** Resolves with the first result of `find` that is neither `undefined` nor `false`. */
export function waitFor<T>(
  what: string | (() => string),
  find: () => T | false | undefined | Promise<T | false | undefined>,
  { intervalMs = 20, timeoutMs = 120_000 } = {},
): Promise<T> {
  const poll = async () => {
    const found = await find();
    return found === undefined || found === false ? false : pWaitFor.resolveWith<T>(found);
  };
  const fallback = (): never => {
    const expected = typeof what === 'string' ? what : what();
    throw new Error(`timed out after ${timeoutMs} ms waiting for ${expected}`);
  };
  return pWaitFor(poll, { interval: intervalMs, timeout: { milliseconds: timeoutMs, fallback } });
}
