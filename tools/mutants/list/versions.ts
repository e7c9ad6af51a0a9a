/** Mutants of the rules for versions and limits. */
import type { Mutant } from '../mutant.ts';

export const versionMutants: readonly Mutant[] = [
  {
    name: 'V1: raises the version while a voter is down',
    file: 'packages/core/src/engine/members/compatibility.ts',
    find: 'this.#areVotersKnown ? lowest : current',
    replace: 'this.#areVotersKnown || true ? lowest : current',
    killer: 'packages/core/test/members/versions.test.ts',
  },
  {
    name: "V2: executes a command that is newer than the group's version",
    file: 'packages/core/src/application/slot-plan.ts',
    find: '} else if (version > this.version) {',
    replace: '} else if (version < 0) {',
    killer: 'packages/core/test/members/versions.test.ts',
  },
  {
    name: 'V3: executes slots of a version that it does not support',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'if (this.settings !== previousSettings) this.checkSettings(this.settings);',
    replace: 'void previousSettings;',
    killer: 'packages/core/test/members/versions.test.ts',
  },
  {
    name: "V4: accepts a command above the group's size limit",
    file: 'packages/core/src/proposals/command-size-limit.ts',
    find: 'if (error !== undefined) throw error;',
    replace: '',
    killer: 'packages/core/test/integration/members/limits.test.ts',
  },
];
