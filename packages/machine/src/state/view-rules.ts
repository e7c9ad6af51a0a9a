/** Says how views behave for the running code. The slots of a release must replay as they ran. */

/**
 * - `copy`: a copy of a release that this version of RSL has stored.
 * - `earlier-copy`: one that commit 0fd7b2993 or 1cecdd406 has stored.
 * - `imported`: a module that Node has imported. No release says which version has run its slots,
 *   so only calls that would get a wrong answer may behave differently than in those commits.
 */
export type ViewRules = 'copy' | 'earlier-copy' | 'imported';

export const running: { rules: ViewRules } = { rules: 'imported' };
