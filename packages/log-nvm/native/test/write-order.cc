// Takes a log through every kind of write, so that its contracts see them: formatting, reopening,
// wrapping around, a full ring, replacing the metadata, and a failed fence.
#include <cstdio>
#include <cstdlib>
#include <vector>

#include "../log.h"

namespace {

using rsl::Status;

constexpr std::uint64_t recordBytes = 192, ringBytes = 1024, retainedBytes = 64;

struct Memory {
  std::vector<std::uint8_t> data =
      std::vector<std::uint8_t>(rsl::Superblock::of(1, ringBytes, retainedBytes).fileBytes());
  bool canFence = true;

  std::uint64_t bytes() const { return data.size(); }
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    std::memcpy(to, data.data() + at, length);
    return true;
  }
  bool store(std::uint64_t at, const void* from, std::uint64_t length) {
    std::memcpy(data.data() + at, from, length);
    return true;
  }
  void clearPage(std::uint64_t) {}
  void flush(std::uint64_t, std::uint64_t) {}
  bool fence() { return canFence; }
};

void expect(Status actual, Status expected) {
  if (actual == expected) return;
  std::fprintf(stderr, "status %d, expected %d\n", int(actual), int(expected));
  std::exit(1);
}

/** Appends one record, frees the oldest `freedRecords`, and replaces the metadata. */
Status append(rsl::Log<Memory>& log, std::uint64_t freedRecords) {
  std::uint8_t bytes[recordBytes] = {}, retained[16] = {};
  rsl::Record record{};
  record.length = recordBytes - sizeof record;
  std::memcpy(bytes, &record, sizeof record);
  const std::uint64_t head = log.current().head + freedRecords * recordBytes;
  return log.commit({bytes, recordBytes, head, /*firstSlot=*/1, retained, /*retainedLength=*/13});
}

}  // namespace

int main() {
  Memory memory;
  expect(rsl::Log<Memory>(memory).create(1, ringBytes, retainedBytes), Status::ok);
  rsl::Log<Memory> log(memory);
  expect(log.open(), Status::ok);
  expect(log.raiseVersion(), Status::ok);
  for (int i = 0; i < 4; i++) expect(append(log, 0), Status::ok);
  for (int i = 0; i < 12; i++) expect(append(log, 1), Status::ok);
  expect(append(log, 0), Status::ok);
  expect(append(log, 0), Status::full);
  expect(append(log, 1), Status::full);
  expect(log.commit({nullptr, 0, log.current().tail, /*firstSlot=*/1}), Status::ok);
  memory.canFence = false;
  expect(append(log, 0), Status::failed);
  expect(append(log, 0), Status::failed);
}
