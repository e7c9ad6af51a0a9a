/** The error of a replica that lacks code which its group has run. */
import { RslError } from './errors.ts';

export const missingReleaseError = (id: string): RslError =>
  new RslError(
    'RSL_RELEASE_MISSING',
    `this member needs release ${id}, and has no copy of it, so it votes but neither leads nor ` +
      'serves. It catches up once the group runs a release that it has; finish the deploy, or ' +
      "start this member with the group's release",
  );
