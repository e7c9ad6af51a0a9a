/** The savepoints of a test's machine on disk, whose handlers never change the state and throw. */
export const noSavepoints = {
  begin(): void {},
  release(): void {},
  rollBack(): void {},
  isStoreFault: (): boolean => false,
};
