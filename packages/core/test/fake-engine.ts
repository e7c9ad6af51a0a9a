/** An engine for tests of the application alone. It counts how often it is woken. */
export function fakeEngine() {
  const engine = {
    wakes: 0,
    isBlockedByFullLog: false,
    roundTripMs: 0,
    call: (): never => {
      throw new Error('the fake engine takes no calls');
    },
    describeConnections: () => 'No member is connected',
    wake: () => void (engine.wakes += 1),
  };
  return engine;
}
