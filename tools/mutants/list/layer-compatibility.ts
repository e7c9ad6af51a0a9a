/** Mutants of the layers' checks on members with other layers, limits or versions. */
import type { Mutant } from '../mutant.ts';

const snapshotTest = 'packages/snapshot/test/compatibility.test.ts';
const changeTest = 'packages/config-change/test/compatibility.test.ts';
const rule = 'packages/config-change/src/protocol/compatibility-rule.ts';

export const layerCompatibilityMutants: readonly Mutant[] = [
  {
    name: 'treats a snapshot that is too new as unusable',
    rule: 'S6',
    file: 'packages/snapshot/src/service/snapshot-loader.ts',
    killers: ['packages/snapshot/test/offline/versions.test.ts'],
    find: " || errorCodeOf(error) === 'RSL_INCOMPATIBLE'",
    replace: '',
  },
  {
    name: 'falls back from a snapshot with a later layout',
    rule: 'S6',
    file: 'packages/snapshot/src/image-layout.ts',
    killers: ['packages/snapshot/test/version-compatibility.test.ts'],
    find: 'if (layout <= imageLayout) return;',
    replace: 'if (layout > 0) return;',
  },
  {
    name: 'serves chunks that exceed its own frame limit',
    rule: 'L6',
    file: 'packages/snapshot/src/protocol/snapshot-layer.ts',
    killers: [snapshotTest],
    find: 'chunkBytesMaxOf(context.limits)',
    replace: 'chunkBytesMaxOf({ frameBytesMax: Infinity })',
  },
  {
    name: 'changes the members although one lacks the layer',
    rule: 'L6',
    file: rule,
    killers: [changeTest],
    find: '[changeLayerName, ...sharedLayers]',
    replace: '[changeLayerName, ...sharedLayers].slice(0, 0)',
  },
  {
    name: 'grows the group beyond the membersMax of a member',
    rule: 'L6',
    file: rule,
    killers: [changeTest],
    find: 'if (members.length <= membersMax) return undefined;',
    replace: 'if (members.length <= membersMax + 1) return undefined;',
  },
  {
    name: 'adds a member that is too old for the group',
    rule: 'L6',
    file: rule,
    killers: [changeTest],
    find: 'supported.applicationVersion >= group.applicationVersion',
    replace: 'supported.applicationVersion >= 0',
  },
  {
    name: 'runs in a group that exceeds its membersMax',
    rule: 'S5',
    file: 'packages/core/src/engine/members/member-count.ts',
    killers: [changeTest],
    find: 'if (members.length <= membersMax) return;',
    replace: 'if (members.length <= membersMax + 1) return;',
  },
];
