// What a log holds, as its users see it, and how to find out.
#pragma once
#include <cstdint>
#include <stdexcept>
#include <string>

#include "../../native/log.h"

/** Something that must never be. */
struct Violation : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct State {
  std::uint64_t head = 0;
  std::uint64_t tail = 0;
  std::uint64_t firstSlot = 1;
  std::string kept;
  /** From head to tail, as in the ring. */
  std::string records;

  bool operator==(const State& other) const {
    return head == other.head && tail == other.tail && firstSlot == other.firstSlot &&
           kept == other.kept && records == other.records;
  }
};

/** What somebody finds who opens the log. */
struct Finding {
  bool isOpen = false;
  /** Records whose value is said to be lost; it counts as what was stored. */
  int damaged = 0;
  State state;
};

/** Reads everything, as the store does when it opens. `truth` fills in what is said to be lost. */
template <class Medium>
Finding lookAt(rsl::Log<Medium>& log, const State* truth = nullptr) {
  Finding found;
  const rsl::Header& now = log.now();
  State& state = found.state;
  state.head = now.head;
  state.tail = now.tail;
  state.firstSlot = now.firstSlot;
  state.kept.resize(now.keptLength);
  if (!log.readKept(reinterpret_cast<std::uint8_t*>(state.kept.data()))) return found;
  for (std::uint64_t at = now.head; at < now.tail;) {
    rsl::Record record;
    if (!log.readRecord(at, now.tail, record)) return found;
    const std::size_t from = state.records.size();
    state.records.append(reinterpret_cast<const char*>(&record), sizeof record);
    state.records.resize(from + record.span());
    auto* value = reinterpret_cast<std::uint8_t*>(state.records.data()) + from + sizeof record;
    if (!log.readValue(record, value)) {
      found.damaged += 1;
      if (truth != nullptr)
        state.records.replace(from + sizeof record, record.length, truth->records,
                              from + sizeof record, record.length);
    }
    at += record.span();
  }
  found.isOpen = true;
  return found;
}

template <class Medium>
Finding openAndLook(Medium& medium, const State* truth = nullptr) {
  rsl::Log<Medium> log(medium);
  return log.open() == rsl::Outcome::ok ? lookAt(log, truth) : Finding{};
}
