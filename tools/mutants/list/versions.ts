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
    find: 'if (this.settings !== previousSettings) this.announceSettings(this.settings);',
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
  {
    name: 'V5: accepts a replay with other results',
    file: 'packages/core/src/application/outcome-journal.ts',
    find: 'if (expected !== 0) {',
    replace: 'if (expected < 0) {',
    killer: 'packages/core/src/application/outcome-journal.test.ts',
  },
  {
    name: 'V5: lets truncation revive discarded outcomes',
    file: 'packages/core/src/application/outcome-journal.ts',
    find: 'this.#retainThrough = this.#recorded.through;',
    replace: '',
    killer: 'packages/core/src/application/outcome-journal.test.ts',
  },
  {
    name: 'V5: saves the state of an unverified replay',
    file: 'packages/core/src/application/replicated-state.ts',
    find: 'if (isUnverified && !isSnapshotRequested) return false;',
    replace: '',
    killer: 'packages/core/test/verified-replay.test.ts',
  },
  {
    name: 'V5: closes a follower before it executes its last votes',
    file: 'packages/core/src/engine/outcome-writer.ts',
    find: 'isFollowing ? log.info().lastSlot : 0',
    replace: '0',
    killer: 'packages/core/src/engine/outcome-writer.test.ts',
  },
  {
    name: 'V6: adds a feature while a voter is down',
    file: 'packages/core/src/engine/members/group-manifest.ts',
    find: 'const mayAdd = areAllCurrent && !isHeld',
    replace: 'const mayAdd = !isHeld',
    killer: 'packages/core/src/engine/members/group-manifest.test.ts',
  },
  {
    name: 'V6: applies settings that were derived from an older manifest',
    file: 'packages/core/src/application/slot-plan.ts',
    find: 'control.manifestChecksum !== checksumOfManifest(current.manifest)',
    replace: 'false',
    killer: 'packages/core/test/members/manifests.test.ts',
  },
  {
    name: 'V6: promotes a member that lacks a feature',
    file: 'packages/config-change/src/protocol/compatibility-rule.ts',
    find: 'isNew || isPromoted ?',
    replace: 'isNew ?',
    killer: 'packages/config-change/test/compatibility.test.ts',
    unexplored: 'all replicas in the model have the same features',
  },
];
