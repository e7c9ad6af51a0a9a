/** RPC functions that record a CPU profile of the main thread of a child process. */
import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';

let session: Session | undefined;

export const profilerFunctions = {
  beginProfile: async (): Promise<void> => {
    session = new Session();
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: 200 }); // In microseconds.
    await session.post('Profiler.start');
  },

  /** Writes a .cpuprofile file for Chrome DevTools. */
  endProfile: async (file: string): Promise<void> => {
    const { profile } = (await session?.post('Profiler.stop')) ?? {};
    session?.disconnect();
    writeFileSync(file, JSON.stringify(profile));
  },
} as const;
