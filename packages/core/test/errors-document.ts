/** Renders docs/reference/errors.md from the table of error codes. */
import { errorCodes } from '../src/errors/errors.ts';

const outcomes = {
  'not-executed': 'The command did not execute and never will. It is safe to retry.',
  executed: 'The command executed once on every replica. Do not retry it.',
  unknown: 'The command may have executed, or may still execute. Check the state before retrying.',
  none: 'The error does not concern a single command.',
} as const;

const introduction = `# Errors

Generated from \`packages/core/src/errors/codes.ts\` by \`tools/repo/write-error-docs.ts\`.
Do not edit it.

Every error from these packages has a \`code\`, an \`outcome\` and a descriptive message.
Codes never change once released, so match on codes rather than on classes or messages, as in
\`isRslError(error, 'RSL_NOT_LEADER')\`. A code has a subclass of \`RslError\` only if its errors
have further fields. \`@rsl/core\` exports every class.

The one exception is \`ApplicationError\`, which a state machine throws to reject a call. The caller
gets it with the application's own \`code\`, \`message\` and \`data\`. A command that fails with it
has executed. With \`defineMachine\`, the changes that it made before the throw are undone.

`;

/** A tool writes the result to the file, and a test checks that the file is up to date. */
export function renderErrorsDocument(): string {
  const codes = Object.entries(errorCodes).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const sections = codes.map(([code, { class: name = 'RslError', outcome, meaning, action }]) =>
    [
      `## ${code}`,
      `\`${name}\`, outcome \`${outcome}\`.`,
      meaning,
      `**What to do.** ${action}\n`,
    ].join('\n\n'),
  );
  return `${introduction}${renderOutcomeTable()}\n${sections.join('\n')}`;
}

function renderOutcomeTable(): string {
  const rows = Object.entries(outcomes).map(([outcome, text]) => `| \`${outcome}\` | ${text} |`);
  return `## Outcomes\n\n| Outcome | Meaning |\n|---|---|\n${rows.join('\n')}\n`;
}
