/** The errors of simulated system calls, in the shape that Node gives them. */

export function systemError(code: string, syscall: string, subject = ''): NodeJS.ErrnoException {
  return Object.assign(new Error(`${syscall} ${code} ${subject}`.trimEnd()), { code, syscall });
}
