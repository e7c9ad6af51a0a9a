import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';

let session: Session | undefined;

/** Every process of a measurement can be asked where its main thread spends its time. */
export const profilerFunctions = {
  beginProfile: async (): Promise<void> => {
    session = new Session();
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: 200 });
    await session.post('Profiler.start');
  },

  /** In the format of Chrome’s developer tools. */
  endProfile: async (file: string): Promise<void> => {
    const { profile } = (await session?.post('Profiler.stop')) ?? {};
    session?.disconnect();
    writeFileSync(file, JSON.stringify(profile));
  },
} as const;
