/** Polls until a value is available. On timeout, the error describes what was being waited for. */
import pWaitFor from 'p-wait-for';

/** Resolves with the first result of `find` that is neither `undefined` nor `false`. */
export async function waitFor<T>(
  description: string | (() => string),
  find: () => T | false | undefined | Promise<T | false | undefined>,
  { intervalMs = 20, timeoutMs = 120_000 } = {},
): Promise<T> {
  const poll = async () => {
    const result = await find();
    // Wrap the result, because `resolveWith` cannot carry a falsy value such as 0.
    return result === undefined || result === false ? false : pWaitFor.resolveWith({ result });
  };
  const fallback = (): never => {
    const expected = typeof description === 'string' ? description : description();
    throw new Error(`timed out after ${timeoutMs} ms waiting for ${expected}`);
  };
  const timeout = { milliseconds: timeoutMs, fallback };
  return (await pWaitFor(poll, { interval: intervalMs, timeout })).result;
}
