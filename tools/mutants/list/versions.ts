/** Mutants of the rules for versions, releases and limits. */
import type { Mutant } from '../mutant.ts';

export const versionMutants: readonly Mutant[] = [
  {
    name: 'V1: raises the version while a voter is down',
    file: 'packages/core/src/engine/members/compatibility.ts',
    find: 'this.#areVotersKnown ? lowest : current',
    replace: 'this.#areVotersKnown || true ? lowest : current',
    killer: 'packages/core/test/integration/members/versions.test.ts',
  },
  {
    name: "V2: executes a command that is newer than the group's version",
    file: 'packages/core/src/application/slot-plan.ts',
    find: 'if (version <= settings.applicationVersion) return true;',
    replace: 'if (version < firstReleaseStamp) return true;',
    killer: 'packages/core/test/integration/members/versions.test.ts',
  },
  {
    name: 'V3: executes slots of a version that it does not support',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'if (this.settings !== previousSettings) this.checkSettings(this.settings);',
    replace: 'void previousSettings;',
    killer: 'packages/core/test/integration/members/versions.test.ts',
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
    find: 'if (slot !== this.#options.acceptMismatchAt) throw mismatch;',
    replace: '',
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
    killer: 'packages/core/test/integration/verified-replay.test.ts',
  },
  {
    name: 'V5: closes a follower before it executes its last votes',
    file: 'packages/core/src/engine/outcome-writer.ts',
    find: 'isFollowing ? log.info().lastSlot : (view?.dispatchedThrough ?? 0)',
    replace: 'view?.dispatchedThrough ?? 0',
    killer: 'packages/core/src/engine/outcome-writer.test.ts',
  },
  {
    name: 'V6: executes a switch to a release that it lacks',
    file: 'packages/core/src/engine/members/release-monitor.ts',
    find: 'if (!this.#lacks(id)) return true;',
    replace: 'if (id !== "") return true;',
    killer: 'packages/node/test/integration/deploys.test.ts',
  },
  {
    name: 'V6: executes a command that an earlier release has checked',
    file: 'packages/core/src/application/slot-plan.ts',
    find: 'version === releaseStampOf(settings)',
    replace: 'version <= releaseStampOf(settings)',
    killer: 'packages/node/test/integration/deploys.test.ts',
  },
  {
    name: 'V6: switches while a connected voter lacks the release',
    file: 'packages/core/src/engine/members/release-monitor.ts',
    find: 'awaited.filter((id) => this.#deps.poller.isConnected(id))',
    replace: '[]',
    killer: 'packages/node/test/integration/deploys.test.ts',
  },
];
