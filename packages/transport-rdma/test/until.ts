/** Waits for a condition without vitest, which is not available in the virtual machine. */
import pWaitFor from 'p-wait-for';

/** Only detects a hang, so it is long enough for an emulated CPU on a busy host. */
const milliseconds = 120_000;

export const until = (
  description: string,
  condition: () => boolean | Promise<boolean>,
): Promise<void> =>
  pWaitFor(condition, {
    interval: 2,
    timeout: {
      milliseconds,
      message: `timed out after ${milliseconds} ms waiting until ${description}`,
    },
  });
