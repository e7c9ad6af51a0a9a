// The Node-API binding of the log; see src/native-log.ts. Positions and slots are below 2^53.
#include <napi.h>

#include <functional>
#include <memory>
#include <vector>

#include "log.h"
#include "mapping.h"

namespace {

using rsl::Status;

const char* nameOf(Status status) {
  switch (status) {
    case Status::ok: return "ok";
    case Status::full: return "full";
    case Status::refused: return "refused";
    case Status::failed: return "failed";
    case Status::noLog: return "noLog";
    case Status::newer: return "newer";
    case Status::truncated: return "truncated";
    case Status::corrupt: return "corrupt";
  }
  return "";
}

std::uint64_t toUint64(const Napi::Value& value) {
  return static_cast<std::uint64_t>(value.As<Napi::Number>().Int64Value());
}

/** Runs one commit on the thread pool. The caller must not touch the buffers until it finishes. */
class CommitWorker : public Napi::AsyncWorker {
 public:
  using Commit = std::function<Status()>;
  CommitWorker(const Napi::Function& done, const Napi::Object& log, const Napi::Value& records,
               const Napi::Value& retained, Commit commit)
      : AsyncWorker(done, "rsl:log-nvm"), commit_(std::move(commit)) {
    // Protect the log and the buffers from garbage collection while the worker runs.
    Receiver().Set("log", log);
    Receiver().Set("records", records);
    Receiver().Set("retained", retained);
  }
  void Execute() override { status_ = commit_(); }
  std::vector<napi_value> GetResult(Napi::Env env) override {
    return {Napi::String::New(env, nameOf(status_))};
  }

 private:
  Commit commit_;
  Status status_ = Status::failed;
};

class NativeLog : public Napi::ObjectWrap<NativeLog> {
 public:
  static Napi::Function define(Napi::Env env) {
    return DefineClass(
        env, "NativeLog",
        {InstanceMethod<&NativeLog::create>("create"), InstanceMethod<&NativeLog::open>("open"),
         InstanceMethod<&NativeLog::raiseVersion>("raiseVersion"),
         InstanceMethod<&NativeLog::readState>("readState"),
         InstanceMethod<&NativeLog::readRetainedArea>("readRetainedArea"),
         InstanceMethod<&NativeLog::commit>("commit"), InstanceMethod<&NativeLog::scan>("scan"),
         InstanceMethod<&NativeLog::read>("read"), InstanceMethod<&NativeLog::close>("close"),
         InstanceAccessor<&NativeLog::clearedPages>("clearedPages"),
         InstanceAccessor<&NativeLog::flushInstruction>("flushInstruction"),
         InstanceAccessor<&NativeLog::pmemUnavailableReason>("pmemUnavailableReason")});
  }

  explicit NativeLog(const Napi::CallbackInfo& info) : ObjectWrap(info) {
    try {
      const std::string path = info[0].As<Napi::String>();
      mapping_ = std::make_unique<rsl::Mapping>(path, info[1].As<Napi::Boolean>());
    } catch (const std::system_error& cause) {
      auto error = Napi::Error::New(info.Env(), cause.what());
      error.Set("errno", Napi::Number::New(info.Env(), cause.code().value()));
      throw error;
    }
    log_ = std::make_unique<rsl::Log<rsl::Mapping>>(*mapping_);
  }

 private:
  /** Returns the log. Throws if it is closed. */
  rsl::Log<rsl::Mapping>& log() {
    if (log_ == nullptr) throw Napi::Error::New(Env(), "the log is closed");
    return *log_;
  }
  /** Returns the mapping. Calls `log()` only to throw if the log is closed. */
  rsl::Mapping& mapping() { return log(), *mapping_; }

  Napi::Value toValue(Status status) { return Napi::String::New(Env(), nameOf(status)); }

  Napi::Value create(const Napi::CallbackInfo& info) {
    bool isLossless = false;
    const std::uint64_t id = info[0].As<Napi::BigInt>().Uint64Value(&isLossless);
    const std::uint64_t ringBytes = toUint64(info[1]), retainedBytes = toUint64(info[2]);
    const std::uint64_t position = toUint64(info[3]);
    return toValue(log().create(id, ringBytes, retainedBytes, position));
  }

  Napi::Value open(const Napi::CallbackInfo&) { return toValue(log().open()); }
  Napi::Value raiseVersion(const Napi::CallbackInfo&) { return toValue(log().raiseVersion()); }

  Napi::Value readState(const Napi::CallbackInfo& info) {
    const rsl::Header& header = log().current();
    auto state = Napi::Object::New(info.Env());
    state.Set("head", static_cast<double>(header.head));
    state.Set("tail", static_cast<double>(header.tail));
    state.Set("firstSlot", static_cast<double>(header.firstSlot));
    state.Set("ringBytes", static_cast<double>(log().superblock().ringBytes));
    state.Set("formatVersion", static_cast<double>(log().superblock().version));
    return state;
  }

  /** Returns the metadata that survives truncation, or undefined if it is corrupt. */
  Napi::Value readRetainedArea(const Napi::CallbackInfo& info) {
    auto area = Napi::Uint8Array::New(info.Env(), log().current().retainedLength);
    return log().readRetained(area.Data()) ? area : info.Env().Undefined();
  }

  /**
   * `commit(records, recordsBytes, head, firstSlot, retained, retainedLength, done)` commits a
   * change. `retained` may be undefined. Runs on the thread pool if the callback `done` is given.
   */
  Napi::Value commit(const Napi::CallbackInfo& info) {
    rsl::Change change;
    change.records = info[0].As<Napi::Uint8Array>().Data();
    change.recordsBytes = toUint64(info[1]);
    change.head = toUint64(info[2]);
    change.firstSlot = toUint64(info[3]);
    if (!info[4].IsUndefined()) {
      // The retained area is written in 8-byte words, so this array must be padded to whole words.
      change.retained = info[4].As<Napi::Uint8Array>().Data();
      change.retainedLength = static_cast<std::uint32_t>(toUint64(info[5]));
    }
    // `run` must not throw, because it may run on another thread. Its references stay valid,
    // because the caller waits for the commit before calling `close`.
    const auto run = [&log = log(), &mapping = *mapping_, change] {
      if (!mapping.isIntact()) return Status::truncated;
      const Status status = log.commit(change);
      return status == Status::failed && mapping.isTruncated() ? Status::truncated : status;
    };
    if (info[6].IsUndefined()) return toValue(run());
    (new CommitWorker(info[6].As<Napi::Function>(), Value(), info[0], info[4], run))->Queue();
    return info.Env().Undefined();
  }

  /**
   * Copies whole records from the positions [from, to) into an array, and flags corrupt values.
   * Returns the number of bytes copied. If the first record does not fit, returns its size as a
   * negative number. If the first record's header is corrupt, returns 0.
   */
  Napi::Value scan(const Napi::CallbackInfo& info) {
    const std::uint64_t from = toUint64(info[0]), to = toUint64(info[1]);
    auto into = info[2].As<Napi::Uint8Array>();
    std::uint64_t copied = 0;
    while (from + copied < to) {
      rsl::Record record;
      if (!log().readRecord(from + copied, to, record)) break;
      if (record.span() > into.ByteLength() - copied) {
        if (copied == 0) return Napi::Number::New(info.Env(), -static_cast<double>(record.span()));
        break;
      }
      std::uint8_t* at = into.Data() + copied;
      if (!log().readValue(record, at + sizeof record)) record.flags |= rsl::layout::lostFlag;
      std::memcpy(at, &record, sizeof record);
      copied += record.span();
    }
    return Napi::Number::New(info.Env(), static_cast<double>(copied));
  }

  /** Copies a record's value into an array of the same length. Returns false if it is corrupt. */
  Napi::Value read(const Napi::CallbackInfo& info) {
    const std::uint64_t at = toUint64(info[0]), tail = toUint64(info[1]);
    auto into = info[2].As<Napi::Uint8Array>();
    rsl::Record record;
    const bool isIntact = log().readRecord(at, tail, record) &&
                          record.length == into.ByteLength() &&
                          log().readValue(record, into.Data());
    return Napi::Boolean::New(info.Env(), isIntact);
  }

  void close(const Napi::CallbackInfo&) {
    log_.reset();
    mapping_.reset();
  }

  Napi::Value clearedPages(const Napi::CallbackInfo& info) {
    return Napi::Number::New(info.Env(), mapping().clearedPages());
  }

  Napi::Value flushInstruction(const Napi::CallbackInfo& info) {
    constexpr const char* names[] = {"", "clflush", "clflushopt", "clwb"};
    return Napi::String::New(info.Env(), names[static_cast<int>(mapping().flushInstruction())]);
  }

  Napi::Value pmemUnavailableReason(const Napi::CallbackInfo& info) {
    const int code = mapping().pmemErrno();
    // Without an instruction that flushes the cache, MAP_SYNC is not tried.
    const char* reason = code == 0 ? "this processor has no supported flush" : std::strerror(code);
    return Napi::String::New(info.Env(), reason);
  }

  std::unique_ptr<rsl::Mapping> mapping_;
  std::unique_ptr<rsl::Log<rsl::Mapping>> log_;
};

Napi::Object init(Napi::Env env, Napi::Object exports) {
  exports.Set("NativeLog", NativeLog::define(env));
  return exports;
}

}  // namespace

NODE_API_MODULE(log_nvm, init)
