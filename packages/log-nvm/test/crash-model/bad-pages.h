// Makes each page bad that holds a spare copy or no data. The log must open, replace the page, and
// lose nothing. If the page cannot be replaced, the write that needs it must fail.
#pragma once
#include <random>
#include <string>

#include "faults.h"
#include "state.h"

class BadPageInjector {
 public:
  BadPageInjector(std::uint64_t seed, FaultCounts& counts) : random_(seed), counts_(counts) {
    device_.content.resize(ringAt + ringBytes);
    rsl::Log<MemoryDevice> log(device_);
    if (log.create(random_(), ringBytes, pageBytes) != rsl::Status::ok || !tryAppend(log))
      throw Violation("failed to create the log");
  }

  void run() {
    for (std::uint64_t at = 0; at < device_.bytes(); at += pageBytes) {
      // The only commit so far has written to these pages.
      if (at == rsl::layout::header1At || at == ringAt - pageBytes || at == ringAt) continue;
      for (const bool canClearPages : {true, false}) {
        MemoryDevice device = device_;
        device.canClearPages = canClearPages;
        device.makeBad(at, pageBytes);
        if (tryWrapAround(device) != canClearPages)
          throw Violation(canClearPages ? "a bad page stops the log" : "a failed store is ignored");
        if (canClearPages && device.isBad(at, pageBytes)) throw Violation("a bad page remains");
        counts_.badPages += 1;
      }
    }
  }

 private:
  static constexpr std::uint64_t pageBytes = rsl::layout::blockBytes, ringBytes = 4 * pageBytes;
  static constexpr std::uint64_t ringAt = rsl::layout::retainedAt + 2 * pageBytes;

  /** Opens the log, and writes to each of its pages. Returns false if the log reports a failure. */
  bool tryWrapAround(MemoryDevice& device) {
    rsl::Log<MemoryDevice> log(device);
    if (log.open() != rsl::Status::ok) return false;
    while (log.current().tail < 2 * ringBytes) {
      if (!tryAppend(log)) return false;
      MemoryDevice copy = device;
      const Recovery recovery = openAndRead(copy);
      if (!recovery.isOpen || recovery.damaged > 0 || recovery.state.tail != log.current().tail)
        throw Violation("an acknowledged commit is lost");
    }
    return true;
  }

  /** Appends a record and replaces the metadata. Frees the ring whenever it is half full. */
  bool tryAppend(rsl::Log<MemoryDevice>& log) {
    const rsl::Header& header = log.current();
    std::string records;
    addRandomRecord(records, random_, random_() % 1500, /*kind=*/2);
    const std::uint8_t retained[8] = {1};
    rsl::Change change;
    change.records = reinterpret_cast<std::uint8_t*>(records.data());
    change.recordsBytes = records.size();
    change.head = header.tail - header.head > ringBytes / 2 ? header.tail : header.head;
    change.firstSlot = header.firstSlot;
    change.retained = retained;
    change.retainedLength = sizeof retained;
    return log.commit(change) == rsl::Status::ok;
  }

  std::mt19937_64 random_;
  FaultCounts& counts_;
  MemoryDevice device_;
};
