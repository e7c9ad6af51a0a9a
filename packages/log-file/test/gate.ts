/**
 * The shared memory through which a test controls an instrumented writer thread. `state` and
 * `arrivals` are indexes; `open`, `closed` and `exit` are the values of `state`.
 */
export const gate = { state: 0, arrivals: 1, open: 0, closed: 1, exit: 2 } as const;
