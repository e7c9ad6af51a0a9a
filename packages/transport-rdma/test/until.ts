/** Waiting, for tests that also run in a virtual machine, where there is no vitest. */
import pWaitFor from 'p-wait-for';

/** Only detects a hang, so it is long enough for an emulated CPU on a busy host. */
const milliseconds = 120_000;

export const until = (what: string, holds: () => boolean | Promise<boolean>): Promise<void> =>
  pWaitFor(holds, {
    interval: 2,
    timeout: { milliseconds, message: `waited ${milliseconds} ms for: ${what}` },
  });
