// Writes CPU cache lines back to memory, using the best instruction that CPUID reports.
#pragma once
#include <cstddef>
#include <cstdint>

#if defined(__x86_64__)
#include <cpuid.h>
#include <immintrin.h>
#endif

namespace rsl {

enum class Flush { none, clflush, clflushopt, clwb };

/** Returns the cheapest supported instruction, or `none` on architectures other than x86-64. */
inline Flush bestFlush() {
#if defined(__x86_64__)
  unsigned a = 0, b = 0, c = 0, d = 0;
  if (__get_cpuid_count(7, 0, &a, &b, &c, &d) == 0) return Flush::clflush;
  // In CPUID leaf 7, bit 24 of EBX reports CLWB, and bit 23 reports CLFLUSHOPT.
  if ((b & (1u << 24)) != 0) return Flush::clwb;
  return (b & (1u << 23)) != 0 ? Flush::clflushopt : Flush::clflush;
#else
  return Flush::none;
#endif
}

#if defined(__x86_64__)

__attribute__((target("clwb"))) inline void writeBack(char* line, const char* end) {
  for (; line < end; line += 64) _mm_clwb(line);
}

__attribute__((target("clflushopt"))) inline void evict(char* line, const char* end) {
  for (; line < end; line += 64) _mm_clflushopt(line);
}

/** Flushes the cache lines of a range. The range is durable after the next fence (`drain`). */
inline void flushLines(Flush instruction, void* from, std::size_t length) {
  const auto address = reinterpret_cast<std::uintptr_t>(from);
  char* line = static_cast<char*>(from) - address % 64;
  const char* end = static_cast<char*>(from) + length;
  if (instruction == Flush::clwb)
    writeBack(line, end);
  else if (instruction == Flush::clflushopt)
    evict(line, end);
  else {
    for (; line < end; line += 64) _mm_clflush(line);
  }
}

inline void drain() { _mm_sfence(); }

#else

inline void flushLines(Flush, void*, std::size_t) {}
inline void drain() {}

#endif

}  // namespace rsl
