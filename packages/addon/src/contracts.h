// Contracts are assertions about this code's own logic. They and their bookkeeping are compiled
// only with -DRSL_CONTRACTS, which the tests set. Never use one to validate external input.
#pragma once

#ifdef RSL_CONTRACTS
#include <cstdio>
#include <cstdlib>

/** Aborts unless `holds`. The sentence starts with a unique ID. */
#define RSL_CONTRACT(holds, sentence) \
  ((holds) ? void() : (std::fputs("contract violated: " sentence "\n", stderr), std::abort()))
/** A statement or declaration that only contracts need. */
#define RSL_IF_CONTRACTS(...) __VA_ARGS__
#else
#define RSL_CONTRACT(holds, sentence) void()
#define RSL_IF_CONTRACTS(...)
#endif
