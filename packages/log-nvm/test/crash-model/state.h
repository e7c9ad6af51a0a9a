// The observable state of a log, and functions that read it back.
#pragma once
#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>

#include "../../native/log.h"

/** Thrown when the log breaks one of its guarantees. */
struct Violation : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct State {
  std::uint64_t head = 0;
  std::uint64_t tail = 0;
  std::uint64_t firstSlot = 1;
  std::string retained;
  /** The ring's bytes from head to tail. */
  std::string records;

  bool operator==(const State& other) const {
    return head == other.head && tail == other.tail && firstSlot == other.firstSlot &&
           retained == other.retained && records == other.records;
  }
};

inline void addRandomRecord(std::string& records, std::mt19937_64& random, std::uint64_t length,
                            std::uint64_t kind) {
  std::string value(length, 0);
  for (char& byte : value) byte = static_cast<char>(random());
  rsl::Record record{};
  record.kind = static_cast<std::uint8_t>(kind);
  record.length = static_cast<std::uint32_t>(length);
  record.checksum = rsl::Crc32::of(value.data(), length);
  record.slot = random();
  records.append(reinterpret_cast<const char*>(&record), sizeof record);
  records.append(value).resize(rsl::roundUp(records.size(), sizeof record));
}

/** The result of opening a log and reading all of it. */
struct Recovery {
  bool isOpen = false;
  /** The number of values reported as lost. */
  int damaged = 0;
  State state;
};

/** Reads the whole log, as recovery does. Lost values are filled in from `expected`, if given. */
template <class Device>
Recovery readAll(rsl::Log<Device>& log, const State* expected = nullptr) {
  Recovery recovery;
  const rsl::Header& header = log.current();
  State& state = recovery.state;
  state.head = header.head;
  state.tail = header.tail;
  state.firstSlot = header.firstSlot;
  state.retained.resize(header.retainedLength);
  if (!log.readRetained(reinterpret_cast<std::uint8_t*>(state.retained.data()))) return recovery;
  for (std::uint64_t at = header.head; at < header.tail;) {
    rsl::Record record;
    if (!log.readRecord(at, header.tail, record)) return recovery;
    const std::size_t from = state.records.size();
    state.records.append(reinterpret_cast<const char*>(&record), sizeof record);
    state.records.resize(from + record.span());
    auto* value = reinterpret_cast<std::uint8_t*>(state.records.data()) + from + sizeof record;
    if (!log.readValue(record, value)) {
      recovery.damaged += 1;
      if (expected != nullptr)
        state.records.replace(from + sizeof record, record.length, expected->records,
                              from + sizeof record, record.length);
    }
    at += record.span();
  }
  recovery.isOpen = true;
  return recovery;
}

template <class Device>
Recovery openAndRead(Device& device, const State* expected = nullptr) {
  rsl::Log<Device> log(device);
  return log.open() == rsl::Status::ok ? readAll(log, expected) : Recovery{};
}
