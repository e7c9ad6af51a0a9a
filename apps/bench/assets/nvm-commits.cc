// Measures the latency of an NVM log commit without JavaScript. Each commit appends one record to a
// file that is treated as persistent memory. Prints p50 and p99 in nanoseconds as a JSON line.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <vector>

// From the `native` directory of @rsl/log-nvm.
#include "log.h"
#include "mapping.h"

static constexpr std::uint64_t kRingBytes = 64 << 20;
static constexpr int kWarmUp = 2'000;

int main(int argc, char** argv) {
  if (argc != 4) return std::fprintf(stderr, "usage: commits FILE VALUE-BYTES COMMITS\n"), 2;
  const auto length = static_cast<std::uint32_t>(std::atoi(argv[2]));
  const int commits = std::atoi(argv[3]);

  rsl::Mapping mapping(argv[1], true);
  rsl::Log<rsl::Mapping> log(mapping);
  if (log.create(1, kRingBytes, 0) != rsl::Status::ok) return 1;
  if (log.open() != rsl::Status::ok) return 1;

  rsl::Record record{};
  record.length = length;
  record.kind = 2;
  std::vector<std::uint8_t> records(record.span(), 1);
  std::vector<double> timesNs;
  for (int i = -kWarmUp; i < commits; i++) {
    const auto start = std::chrono::steady_clock::now();
    // The commit checksums only the record header, since the leader supplies the value's checksum.
    std::memcpy(records.data(), &record, sizeof record);
    rsl::Change change;
    change.records = records.data();
    change.recordsBytes = records.size();
    // Free all earlier records.
    change.head = log.current().tail;
    change.firstSlot = 1;
    if (log.commit(change) != rsl::Status::ok) return 1;
    const auto end = std::chrono::steady_clock::now();
    const std::chrono::duration<double, std::nano> elapsed = end - start;
    if (i >= 0) timesNs.push_back(elapsed.count());
  }
  std::sort(timesNs.begin(), timesNs.end());
  const auto at = [&](double q) { return timesNs[static_cast<std::size_t>(q * (commits - 1))]; };
  std::printf("{\"p50\":%.0f,\"p99\":%.0f}\n", at(0.5), at(0.99));
  return 0;
}
