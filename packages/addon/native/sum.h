// Sums the bytes of a typed array, for the test addon.
#pragma once
#include <numeric>
#include <stdexcept>

template <typename Bytes>
double sum(const Bytes& bytes) {
  if (bytes.ElementLength() == 0) throw std::length_error("expected at least one byte");
  return std::accumulate(bytes.Data(), bytes.Data() + bytes.ElementLength(), 0.0);
}
