// A medium that remembers what a crash may leave of it. Units are torn by no crash: words of eight
// bytes for persistent memory, whose order nobody promises, or sectors for a disk behind the page
// cache. Each store that is not durable yet may have arrived, or not, independently of all others.
#pragma once
#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <map>
#include <vector>

#include "../../native/layout.h"

template <std::size_t unitBytes>
class Model {
 public:
  using Unit = std::array<std::uint8_t, unitBytes>;

  explicit Model(std::uint64_t bytes) : durable_((bytes + unitBytes - 1) / unitBytes) {}

  /** Runs after each store, flush and fence: a crash may come there. */
  std::function<void()> crash = [] {};

  std::uint64_t bytes() const { return durable_.size() * unitBytes; }

  /** As a process sees it: the newest of everything. */
  bool load(std::uint64_t at, void* to, std::uint64_t length) const {
    each(at, length, [&](std::uint64_t i, std::uint64_t from, std::uint64_t done, std::uint64_t n) {
      std::memcpy(static_cast<std::uint8_t*>(to) + done, newest(i).data() + from, n);
    });
    return true;
  }

  void store(std::uint64_t at, const void* from, std::uint64_t length) {
    if (at % 8 != 0 || length % 8 != 0) throw "a store is of whole words";
    each(at, length, [&](std::uint64_t i, std::uint64_t to, std::uint64_t done, std::uint64_t n) {
      Unit next = newest(i);
      std::memcpy(next.data() + to, static_cast<const std::uint8_t*>(from) + done, n);
      pending_[i].versions.push_back(next);
    });
    crash();
  }

  /** Whole lines; of what was stored there so far. */
  void flush(std::uint64_t at, std::uint64_t length) {
    const std::uint64_t line = rsl::layout::lineBytes;
    const std::uint64_t end = (at + length + line - 1) / line * line;
    const auto last = pending_.lower_bound((end + unitBytes - 1) / unitBytes);
    for (auto i = pending_.lower_bound(at / line * line / unitBytes); i != last; ++i) {
      i->second.flushed = i->second.versions.size();
    }
    crash();
  }

  bool fence() {
    for (auto i = pending_.begin(); i != pending_.end();) {
      auto& [versions, flushed] = i->second;
      if (flushed > 0) durable_[i->first] = versions[flushed - 1];
      versions.erase(versions.begin(), versions.begin() + flushed);
      flushed = 0;
      i = versions.empty() ? pending_.erase(i) : std::next(i);
    }
    crash();
    return true;
  }

  /** What is there if no crash changes any of it; null if one may. */
  const std::uint8_t* settled(std::uint64_t at, std::uint64_t length) const {
    const auto next = pending_.lower_bound(at / unitBytes);
    const bool isPending = next != pending_.end() && next->first * unitBytes < at + length;
    return isPending ? nullptr : durable_[0].data() + at;
  }

  /** What unit `i` may hold after a crash, each once; the oldest first. */
  std::vector<const Unit*> possible(std::uint64_t i) const {
    std::vector<const Unit*> found{&durable_[i]};
    const auto pending = pending_.find(i);
    if (pending == pending_.end()) return found;
    for (const Unit& version : pending->second.versions) {
      bool known = false;
      for (const Unit* other : found) known = known || *other == version;
      if (!known) found.push_back(&version);
    }
    return found;
  }

  std::uint64_t units() const { return durable_.size(); }

  /** What no crash changes any more. */
  void settle(std::uint64_t i, const Unit& value) {
    pending_.erase(i);
    durable_[i] = value;
  }

  /** Calls with unit, offset in it, what was done before, and how much of it. */
  template <class Visit>
  static void each(std::uint64_t at, std::uint64_t length, Visit visit) {
    for (std::uint64_t done = 0; done < length;) {
      const std::uint64_t from = (at + done) % unitBytes;
      const std::uint64_t n = std::min<std::uint64_t>(unitBytes - from, length - done);
      visit((at + done) / unitBytes, from, done, n);
      done += n;
    }
  }

 private:
  struct Pending {
    std::vector<Unit> versions;
    /** So many of them are durable after the next fence, or something newer. */
    std::size_t flushed = 0;
  };

  const Unit& newest(std::uint64_t i) const {
    const auto pending = pending_.find(i);
    return pending == pending_.end() ? durable_[i] : pending->second.versions.back();
  }

  std::vector<Unit> durable_;
  std::map<std::uint64_t, Pending> pending_;
};

/**
 * What a crash leaves. A unit is decided when recovery reads it first, so that all images that
 * matter can be gone through, one after the other ("lazy", as Jaaru does).
 */
template <std::size_t unitBytes>
class Image {
 public:
  using Unit = typename Model<unitBytes>::Unit;

  /** Which of the possible values each decision takes; grows with the decisions. */
  struct Choice {
    std::size_t taken;
    std::size_t of;
  };

  Image(const Model<unitBytes>& model, std::vector<Choice>& choices)
      : model_(model), choices_(choices) {}

  std::uint64_t bytes() const { return model_.bytes(); }

  bool load(std::uint64_t at, void* to, std::uint64_t length) {
    const auto next = decided_.lower_bound(at / unitBytes);
    const bool isDecided = next != decided_.end() && next->first * unitBytes < at + length;
    if (const std::uint8_t* settled = isDecided ? nullptr : model_.settled(at, length)) {
      std::memcpy(to, settled, length);
      return true;
    }
    Model<unitBytes>::each(
        at, length, [&](std::uint64_t i, std::uint64_t from, std::uint64_t done, std::uint64_t n) {
          std::memcpy(static_cast<std::uint8_t*>(to) + done, decided(i).data() + from, n);
        });
    return true;
  }

  void store(std::uint64_t at, const void* from, std::uint64_t length) {
    Model<unitBytes>::each(
        at, length, [&](std::uint64_t i, std::uint64_t to, std::uint64_t done, std::uint64_t n) {
          Unit next = decided(i);
          std::memcpy(next.data() + to, static_cast<const std::uint8_t*>(from) + done, n);
          decided_[i] = next;
        });
  }

  void flush(std::uint64_t, std::uint64_t) {}
  bool fence() { return true; }

 private:
  const Unit& decided(std::uint64_t i) {
    const auto known = decided_.find(i);
    if (known != decided_.end()) return known->second;
    const auto possible = model_.possible(i);
    if (possible.size() == 1) return *possible[0];
    if (next_ == choices_.size()) choices_.push_back({0, possible.size()});
    return decided_[i] = *possible[choices_[next_++].taken];
  }

  const Model<unitBytes>& model_;
  std::vector<Choice>& choices_;
  std::size_t next_ = 0;
  std::map<std::uint64_t, Unit> decided_;
};
