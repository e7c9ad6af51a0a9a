/** Mutants of the rules for members with different versions and limits. */
import { inFile, type Mutant } from '../mutant.ts';

const versionTests = ['packages/core/test/members/versions.test.ts'];
const limitTests = ['packages/core/test/members/limits.test.ts'];

export const compatibilityMutants: readonly Mutant[] = [
  ...inFile('packages/core/src/engine/members/compatibility.ts', versionTests, [
    {
      name: 'raises the version while a voter is down',
      rule: 'V1',
      find: 'this.#areVotersKnown ? lowest : current',
      replace: 'this.#areVotersKnown || true ? lowest : current',
    },
    {
      name: "raises the application version to the leader's own",
      rule: 'V1',
      find: 'applicationVersion: lowest(voters,',
      replace: 'applicationVersion: lowest([],',
    },
    {
      name: "raises the protocol version to the leader's own",
      rule: 'V1',
      find: 'protocolVersion: lowest(voters,',
      replace: 'protocolVersion: lowest([],',
    },
    {
      name: "ignores the group's version in a peer's status",
      rule: 'V3',
      find: 'versionProblemOf(reply.settings, this.#applicationVersion)',
      replace: 'versionProblemOf(reply.settings, Math.max(this.#applicationVersion, 65_535))',
    },
  ]),
  ...inFile('packages/core/src/engine/members/member-monitor.ts', versionTests, [
    {
      name: 'trusts the status of a member that has disconnected',
      rule: 'V1',
      find: 'if (status !== undefined) status.isCurrent = false;',
      replace: 'void status;',
    },
    {
      name: 'ignores groupVersionMax',
      rule: 'V1',
      find: 'const { groupVersionMax: applicationVersion, layers } = support;',
      replace: 'const { applicationVersion, layers } = support;',
    },
  ]),
  ...inFile('packages/core/src/engine/batcher.ts', versionTests, [
    {
      name: 'starts a new group before all members have reported their versions',
      rule: 'V1',
      find: 'const firstBatchWaitMsMax = 1_000;',
      replace: 'const firstBatchWaitMsMax = 0;',
    },
    {
      name: 'waits forever for the members of a new group',
      rule: 'L6',
      find: 'const firstBatchWaitMsMax = 1_000;',
      replace: 'const firstBatchWaitMsMax = Infinity;',
    },
  ]),
  ...inFile('packages/core/src/application/slot-plan.ts', versionTests, [
    {
      name: 'lets a change of settings lower the version',
      rule: 'V1',
      find: 'Math.max(next.applicationVersion, current.applicationVersion)',
      replace: 'next.applicationVersion',
    },
    {
      name: "executes a command that is newer than the group's version",
      rule: 'V2',
      find: '} else if (version > this.version) {',
      replace: '} else if (version < 0) {',
    },
    {
      name: 'skips the version check in a batch without sessions',
      rule: 'V2',
      find: 'session === undefined && version <= this.version',
      replace: 'session === undefined && version >= 0',
    },
  ]),
  ...inFile('packages/core/src/application/local-application.ts', versionTests, [
    {
      name: 'proposes an unknown command as valid in any version',
      rule: 'V2',
      find: 'commandVersion(bytes, start, end) ?? Infinity',
      replace: 'commandVersion(bytes, start, end) ?? 0',
    },
  ]),
  ...inFile('packages/core/src/proposals/proposal-queue.ts', versionTests, [
    {
      name: 'puts commands of different versions into one segment',
      rule: 'V2',
      find: ' || versions[index] !== version',
      replace: '',
    },
  ]),
  ...inFile('packages/core/src/application/state-machine-runner.ts', versionTests, [
    {
      name: 'executes slots of a version that it does not support',
      rule: 'V3',
      find: 'if (this.settings !== previousSettings) this.checkSettings(this.settings);',
      replace: 'void previousSettings;',
    },
    {
      name: "forgets a snapshot's group settings",
      rule: 'V1',
      find: 'this.#plan.settings = settings;',
      replace: '',
    },
  ]),
  ...inFile('packages/core/src/application/replicated-state.ts', versionTests, [
    {
      name: 'loads a snapshot of a version that it does not support',
      rule: 'V3',
      find: 'runner.checkSettings(settings);',
      replace: 'void settings;',
    },
  ]),
  ...inFile('packages/core/src/codec/group-settings.ts', versionTests, [
    {
      name: 'accepts a higher protocol version',
      rule: 'V3',
      find: 'if (group.protocolVersion > protocolVersion) {',
      replace: 'if (group.protocolVersion < 0) {',
    },
  ]),
  ...inFile('packages/core/src/engine/members/compatibility.ts', limitTests, [
    {
      name: "uses the leader's own size limit for the group",
      rule: 'V4',
      find: 'payloadBytesMax: lowest(peers,',
      replace: 'payloadBytesMax: lowest([],',
    },
    {
      name: 'raises the size limit while a member is down',
      rule: 'V4',
      find: ': Math.min(current.payloadBytesMax, lowest.payloadBytesMax);',
      replace: ': lowest.payloadBytesMax;',
    },
  ]),
  ...inFile('packages/core/src/engine/batcher.ts', limitTests, [
    {
      name: "fills batches up to the leader's own batchBytesMax",
      rule: 'V4',
      find: 'Math.min(limits.batchBytesMax, group.targetSettings',
      replace: 'Math.max(limits.batchBytesMax, group.targetSettings',
    },
    {
      name: "changes settings before it has executed its predecessor's change",
      rule: 'V4',
      find: 'group.hasUnknownLimits ? view.proposedThrough : 0',
      replace: '0',
    },
  ]),
  ...inFile('packages/core/src/proposals/proposal-queue.ts', limitTests, [
    {
      name: "accepts a command above the group's size limit",
      rule: 'V4',
      find: 'largest > (this.#groupBytesMax ?? Infinity) &&',
      replace: 'largest < 0 &&',
    },
    {
      name: "sends a large command before the group's size limit is known",
      rule: 'V4',
      find: 'this.#isPausedForGroupLimit = this.#options.awaitsCommandSizeLimit === true;',
      replace: 'this.#isPausedForGroupLimit = false;',
    },
    {
      name: "builds large segments before the group's size limit is known",
      rule: 'V4',
      find: 'isLimitKnown ? bytesMax : Math.min(',
      replace: 'isLimitKnown ? bytesMax : Math.max(',
      killers: ['packages/core/src/proposals/proposal-queue.test.ts'],
    },
    {
      name: "resends a command above the group's new size limit",
      rule: 'V4',
      find: '    }\n    this.#failOversized();\n',
      replace: '    }\n',
    },
  ]),
  ...inFile('packages/core/src/paxos/acceptor.ts', limitTests, [
    {
      name: "ignores the candidate's size limit in a 1b",
      rule: 'V4',
      find: 'Math.min(bytesMax, this.#options.replyValueBytesMax)',
      replace: 'Math.max(bytesMax, this.#options.replyValueBytesMax)',
    },
  ]),
  ...inFile('packages/core/src/application/session-relay.ts', limitTests, [
    {
      name: "fails a client's valid commands along with an oversized one",
      rule: 'V4',
      find: "'RSL_COMMAND_TOO_LARGE',",
      replace: '',
    },
  ]),
];
