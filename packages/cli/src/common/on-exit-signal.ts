/** Removes temporary files if a signal ends the process, which skips every `finally`. */

const exitSignals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;

/** Runs `cleanUp` before a signal ends the process. Returns a function that cancels this. */
export function onExitSignal(cleanUp: () => void): () => void {
  const onSignal = (signal: NodeJS.Signals): void => {
    cleanUp();
    process.kill(process.pid, signal);
  };
  for (const signal of exitSignals) process.once(signal, onSignal);
  return () => {
    for (const signal of exitSignals) process.off(signal, onSignal);
  };
}
