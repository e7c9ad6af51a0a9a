/**
 * What the checks that are inserted into a copy of a release take from the running library; see
 * inserted-checks.ts in `@rsl/releases`. Stored copies use these names, so none may change its
 * meaning.
 */
import { types } from 'node:util';
import { toElementKey } from '../state/array-view.ts';
import { isRestoredAfterCall } from '../state/drafts.ts';
import { builtInPrototypes } from '../guards/built-ins.ts';
import { isCache } from '../guards/cache.ts';
import { caughtErrors, checkCaught } from '../guards/caught-limits.ts';
import { isTopLevel, refuseIfInCall } from '../guards/determinism.ts';
import { pollTimeLimit } from './time-limit.ts';

export const checkSupport = {
  pollTimeLimit,
  refuseIfInCall,
  builtInPrototypes,
  caughtErrors,
  checkCaught,
  isCache,
  isRestoredAfterCall,
  isTopLevel,
  nodeTypes: types,
  /** Is listed before any copy can have added a polyfill. */
  builtInNames: new Set([...builtInPrototypes].flatMap((one) => Reflect.ownKeys(one))),
  /** The library can add the writes of a store to the checksums; see `LoadedRelease.hashesSql`. */
  hashesSql: true,
  /** These only save time, so a copy also runs on a library that lacks them. */
  shortcuts: { toElementKey },
};
